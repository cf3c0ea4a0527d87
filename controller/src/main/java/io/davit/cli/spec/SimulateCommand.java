package io.davit.cli.spec;

import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a cluster would still do without some of its machines; nobody is asked. */
@Command(
        name = "simulate",
        description = {
            "Show what keeps working if hosts fail. Reads only the spec;"
                    + " needs no controller and changes nothing.",
            "Without --lose, simulates the failure of each host in turn to find single points of"
                    + " failure."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything would keep working",
            "1:internal error in the davit command",
            "3:a part of the cluster would stop, or the spec is invalid",
            "64:invalid command line, or the file or host does not exist"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit simulate -f cluster.yaml",
            "  davit simulate -f cluster.yaml --lose e1,s2"
        })
public final class SimulateCommand extends OutputCommand {

    @Mixin private SpecFile file = new SpecFile();

    @Option(
            names = "--lose",
            split = ",",
            paramLabel = "HOST",
            description = "The hosts that fail at the same time, separated by commas.")
    private List<String> lost = new ArrayList<>();

    @Override
    protected int run(Output out) {
        return Simulation.run(file, lost, out);
    }
}
