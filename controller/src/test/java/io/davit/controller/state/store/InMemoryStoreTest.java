package io.davit.controller.state.store;

class InMemoryStoreTest extends StateStoreContract {

    @Override
    StateStore open() {
        return new InMemoryStore();
    }
}
