package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class StatusOptionsTest {
    @ParameterizedTest
    @CsvSource({"--json, true, 1000", "--watch, false, 1000", "--timeout=300, false, 300", "--timeout=1000, false, 1000"
    })
    void silentNodesGetMoreTimeOnlyWithoutAWatchAndATimeout(String option, boolean isPatient, int timeoutMillis)
            throws ConfigException {
        StatusCommand command = new StatusCommand();
        new CommandLine(command).parseArgs("--node", "127.0.0.1:11211", option);
        assertThat(command.question().isPatient()).isEqualTo(isPatient);
        assertThat(command.question().timeoutMillis()).isEqualTo(timeoutMillis);
    }
}
