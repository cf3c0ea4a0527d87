package io.davit.agent.system;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Ports that a test opens and addresses that it makes unreachable. */
public final class FakeNetwork implements Network {

    private final Set<Integer> listening = ConcurrentHashMap.newKeySet();
    private final Set<String> takenAddresses = ConcurrentHashMap.newKeySet();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    private final List<Address> others = new CopyOnWriteArrayList<>();
    private final AtomicInteger asked = new AtomicInteger();

    public void listen(int port) {
        listening.add(port);
    }

    public void close(int port) {
        listening.remove(port);
    }

    public void cut(String address) {
        unreachable.add(address);
    }

    public void heal(String address) {
        unreachable.remove(address);
    }

    @Override
    public List<Listener> listeners() {
        asked.incrementAndGet();
        return listening.stream().sorted().map(port -> new Listener(false, port, "")).toList();
    }

    /** How often somebody asked who listens, which costs the kernel a walk over all connections. */
    public int timesAskedForListeners() {
        return asked.get();
    }

    @Override
    public String holder(int port) {
        return "intruder (pid 811)";
    }

    @Override
    public void reach(String address, int port, Duration timeout) throws IOException {
        if (unreachable.contains(address)) {
            throw new IOException("connect timed out: firewall?");
        }
    }

    /** A machine that no test knows more of. */
    public void stranger(String address) {
        takenAddresses.add(address);
    }

    @Override
    public boolean isTaken(String address) {
        return takenAddresses.contains(address);
    }

    /** Another one of eth0, behind its own. */
    public void address(String address) {
        others.add(new Address("eth0", address, 24));
    }

    @Override
    public List<Address> addresses() {
        var all = new ArrayList<Address>();
        all.add(new Address("eth0", "198.18.0.11", 24));
        all.addAll(others);
        return all;
    }
}
