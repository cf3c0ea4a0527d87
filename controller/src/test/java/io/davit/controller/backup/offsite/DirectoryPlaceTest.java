package io.davit.controller.backup.offsite;

import io.davit.controller.state.files.NewFile;
import io.davit.controller.state.files.Room;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

class DirectoryPlaceTest extends PlaceContract {

    @Override
    Place open() {
        return new DirectoryPlace(directory, Path.of("/proc"), new Room(), clock);
    }

    @Override
    void putByHand(String name, String content) throws Exception {
        Files.writeString(directory.resolve(name), content);
    }

    @Override
    int unfinished() throws Exception {
        try (var files = Files.list(directory)) {
            return (int) files.filter(it -> it.toString().endsWith(NewFile.UNFINISHED)).count();
        }
    }

    @Override
    void leaveUnfinished(String name) throws Exception {
        Path file = Files.writeString(directory.resolve("." + name + NewFile.UNFINISHED), "half");
        Files.setLastModifiedTime(file, FileTime.from(clock.instant()));
    }
}
