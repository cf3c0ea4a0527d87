package io.davit.agent.step.download;

import io.davit.agent.observe.PlacedArtifact;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.proto.agent.v1.EnsureArtifact;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Fetches the file of an EnsureArtifact step, within the step's time. */
public final class ArtifactFetch {

    private final EnsureArtifact wanted;
    private final StepContext work;

    public ArtifactFetch(EnsureArtifact wanted, StepContext work) {
        this.wanted = wanted;
        this.work = work;
    }

    /** The whole, verified file, still under its part name. */
    public Path fetch() throws StepEnded, IOException, InterruptedException {
        Path part =
                work.system()
                        .files()
                        .resolve(PlacedArtifact.DIRECTORY + "/.part-" + wanted.getSha256());
        into(
                part,
                wanted.getArtifact() + " " + wanted.getVersion(),
                wanted.getSha256(),
                wanted.getSizeBytes(),
                work);
        return part;
    }

    /**
     * Fetches any file that the controller holds.
     *
     * @param part where it is then, whole and verified
     * @param what it is, for people
     */
    public static void into(Path part, String what, String sha256, long sizeBytes, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        var fetch = new FileFetch(work.ports().artifacts(), sha256, sizeBytes, new OfStep(work));
        switch (fetch.into(part)) {
            case FileFetch.Fetched() -> {}
            case FileFetch.Overdue(String got) ->
                    throw StepEnded.failed(
                            "cannot fetch %s: the download timed out; %s in %d s"
                                    .formatted(what, got, work.deadline().toSeconds()));
            case FileFetch.BrokeOff(String cause) ->
                    throw StepEnded.retry(
                            Duration.ofSeconds(5), "cannot fetch %s: %s".formatted(what, cause));
            case FileFetch.Wrong(String actual) ->
                    throw StepEnded.failed(
                            "cannot verify %s: its SHA-256 is %s; expected %s"
                                    .formatted(what, actual, sha256));
        }
    }

    private record OfStep(StepContext work) implements FileFetch.Patience {

        @Override
        public boolean overdue() {
            return work.overdue();
        }

        @Override
        public void pause(Duration duration) throws InterruptedException {
            work.pause(duration);
        }

        @Override
        public void progress(String doing) {
            work.progress(doing);
        }
    }
}
