package io.davit.agent.main;

import java.util.LinkedHashMap;
import java.util.Map;

/** Where the agent's own files are, for the reference. */
public final class AgentPlaces {

    /** Where systemd puts what the unit loads by {@code LoadCredential=}. */
    private static final String CREDENTIALS = "/run/credentials/davit-agent.service/";

    private AgentPlaces() {}

    /** Path to meaning. */
    public static Map<String, String> all() {
        var places = new LinkedHashMap<String, String>();
        places.put(CommandLine.DEFAULT_CONFIG.toString(), "configuration");
        places.put(
                CommandLine.DEFAULT_CONFIG + ".d/*.conf",
                "additional configuration, read in name order; a later file overrides an earlier"
                        + " one");
        places.put(
                CREDENTIALS + "davit-controller",
                "the systemd credential `davit-controller`: the controller's address, if no file"
                        + " sets it");
        places.put(AgentConfig.DEFAULT_TOKEN_FILE, "the join token, until the host is enrolled");
        places.put(
                CREDENTIALS + "davit-token",
                "the systemd credential `davit-token`: a join token, used if `/etc/davit/token`"
                        + " does not exist");
        places.put(
                CommandLine.DEFAULT_STATE + "/",
                "the host's key and certificate, the journal of steps, and the list of installed"
                        + " files");
        places.put("/opt/davit/artifacts/", "downloaded files, named by SHA-256");
        return places;
    }
}
