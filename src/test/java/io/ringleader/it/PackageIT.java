package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Installs the Debian package into a directory, and starts a node and a proxy with the commands of their systemd units.
 */
@Timeout(240)
@Tag("long")
class PackageIT {
    private static final List<String> TOOLS = List.of("jlink", "dpkg-deb");

    private static final String UNIT = "usr/lib/systemd/system/ringleader.service";
    private static final String PROXY_UNIT = "usr/lib/systemd/system/ringleader-proxy.service";
    private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]+)[#)]");

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private String run(String... command) throws IOException {
        return processes.run(List.of(command)).with(0);
    }

    private static boolean isThere(String tool) {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(path -> Files.isExecutable(Path.of(path, tool)));
    }

    /** Runs dpkg without a terminal. It changes only this directory. */
    private String dpkg(Path root, String action, String target) throws IOException {
        Files.createDirectories(root.resolve("var/lib/dpkg"));
        String line = "PATH=$PATH:/usr/sbin:/sbin exec dpkg --root=\"$0\" --log=/dev/null --force-script-chrootless"
                + " --force-not-root --force-depends --force-unsafe-io \"$@\" </dev/null";
        return run("sh", "-c", line, root.toString(), action, target);
    }

    /** The packages of 0.1.0 and 0.2.0 have the configuration as conffiles, each release with other comments. */
    private void requireUpgradeWithoutQuestions(Path root, String deb) throws IOException {
        List<String> files = List.of("etc/ringleader/cluster.toml", "etc/default/ringleader");
        Path old = root.resolve("old");
        for (String file : files) {
            Files.createDirectories(old.resolve(file).getParent());
            Files.writeString(old.resolve(file), "# as an earlier release has it\n");
        }
        Files.createDirectories(old.resolve("DEBIAN"));
        Files.writeString(old.resolve("DEBIAN/conffiles"), "/" + String.join("\n/", files) + "\n");
        Files.writeString(
                old.resolve("DEBIAN/control"),
                "Package: ringleader\nVersion: 0.0\nArchitecture: all\nMaintainer: none\nDescription: old\n");
        run("dpkg-deb", "--nocheck", "--build", old.toString(), old + ".deb");
        dpkg(root, "--install", old + ".deb");
        for (String file : files) {
            Files.writeString(root.resolve(file), "edited");
        }

        Set<PosixFilePermission> chosen = PosixFilePermissions.fromString("r--------");
        Files.setPosixFilePermissions(root.resolve(files.get(0)), chosen);
        dpkg(root, "--install", deb);
        assertThat(Files.getPosixFilePermissions(root.resolve(files.get(0)))).isEqualTo(chosen);
        assertThat(files).allSatisfy(file -> assertThat(root.resolve(file)).hasContent("edited"));
        Path needrestart = root.resolve("etc/needrestart/conf.d/ringleader.conf");
        assertThat(needrestart).hasSameTextualContentAs(Path.of("deploy/package/needrestart.conf"));
        requireEnabledUntilPurge(root);
        assertThat(needrestart).doesNotExist();
        assertThat(files).allSatisfy(file -> assertThat(root.resolve(file)).doesNotExist());
    }

    private void requireEnabledUntilPurge(Path root) throws IOException {
        Path wanted = Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
        Path link = Files.createSymbolicLink(wanted.resolve("ringleader.service"), root.resolve(UNIT));
        Files.createSymbolicLink(wanted.resolve("ringleader-proxy.service"), root.resolve(PROXY_UNIT));
        Path data = Files.createDirectories(root.resolve("var/lib/ringleader/data"));
        dpkg(root, "--remove", "ringleader");
        assertThat(link).isSymbolicLink();
        assertThat(dpkg(root, "--purge", "ringleader")).contains("The data of Ringleader stays");
        assertThat(wanted).isEmptyDirectory();
        assertThat(data).exists();
    }

    /** The copyright file must name the package of each library in the jar. */
    private static void requireLicenses(Path root) throws IOException {
        String copyright = Files.readString(root.resolve("usr/share/doc/ringleader/copyright"));
        try (ZipFile jar = new ZipFile(
                root.resolve("usr/lib/ringleader/lib/ringleader.jar").toFile())) {
            assertThat(copyright)
                    .endsWith(new String(
                            jar.getInputStream(jar.getEntry("META-INF/licenses/libraries.txt"))
                                    .readAllBytes(),
                            UTF_8));
            assertThat(jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.matches("(io/ringleader|META-INF)/.*"))
                            .map(name -> name.replaceFirst("^(picocli|\\w+/\\w+)/.*", "$1")
                                    .replace('/', '.'))
                            .distinct())
                    .allMatch(library -> copyright.contains("(" + library));
        }
    }

    /** Messages of the program name docs/operations.md. No link of the manual may be dead. */
    private static void requireManual(Path root) throws IOException {
        assertThat(root.resolve("docs/operations.md")).exists();
        assertThat(root.resolve("docs/libraries.md"))
                .content()
                .contains("(samples/README.md)", "(samples/haproxy.cfg)");
        assertThat(root.resolve("docs/samples/README.md")).content().contains("(pymemcache_client.py)");
        try (Stream<Path> files = Files.walk(root)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                assertThat(LINK.matcher(Files.readString(page)).results())
                        .allSatisfy(link ->
                                assertThat(page.resolveSibling(link.group(1))).exists());
            }
        }
    }

    private static String replaced(String text, Map<String, String> moved) {
        return Pattern.compile(String.join("|", moved.keySet()))
                .matcher(text)
                .replaceAll(place -> Matcher.quoteReplacement(moved.get(place.group())));
    }

    /** Runs the command of the unit with its variables, and waits until the process is ready. */
    private void startUnit(Path root, String unit, Map<String, String> moved, int http) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env", "-u", "JAVA_HOME", "PATH=/usr/bin:/bin", "RINGLEADER_JAVA_OPTS=-Xmx128m", "RINGLEADER_NODE=1"));
        for (String line :
                replaced(Files.readString(root.resolve(unit)), moved).lines().toList()) {
            String value = line.substring(line.indexOf('=') + 1);
            if (line.startsWith("Environment=")) {
                command.add(value.replace("\"", ""));
            } else if (line.startsWith("ExecStart=")) {
                command.addAll(List.of("sh", "-c", "exec " + root + value.replace(" /etc/", " " + root + "/etc/")));
            }
        }
        processes.start(command, root.resolve(http + ".log"));
        Await.until(
                unit + " is ready",
                Duration.ofSeconds(60),
                () -> ProcessProxy.http(http, "/readyz").startsWith("200"));
    }

    @Test
    void theNodeOfTheUnitServesWithItsOwnJava() throws Exception {
        Assumptions.assumeTrue(
                TOOLS.stream().allMatch(PackageIT::isThere), "There is no " + TOOLS + ": no package can be made.");
        Path directory = processes.directory();
        String[] made = run(
                        "env",
                        "DPKG_DEB_COMPRESSOR_TYPE=gzip", // much faster
                        "JAR=" + System.getProperty("ringleader.jar", "target/ringleader.jar"),
                        "deploy/package/make.sh")
                .split("\n");
        dpkg(directory, "--install", made[made.length - 1]);
        requireUpgradeWithoutQuestions(directory.resolve("upgraded"), made[made.length - 1]);
        requireManual(directory.resolve("usr/share/doc/ringleader"));
        assertThat(run("tar", "-tf", made[made.length - 2])).contains("/docs/operations.md");

        Path config = directory.resolve("etc/ringleader/cluster.toml");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(config)))
                .isEqualTo("rw-r-----");
        requireLicenses(directory);
        int http = Ports.free();
        int proxyHttp = Ports.free();
        Map<String, String> moved = Map.of(
                "11211",
                "" + Ports.free(),
                "12211",
                "" + Ports.free(),
                "13211",
                "" + http,
                "14211",
                "" + Ports.free(),
                "15211",
                "" + proxyHttp,
                "/var/lib/ringleader",
                directory.resolve("data").toString());
        Files.writeString(
                config,
                replaced(Files.readString(config), moved).replace("[cluster]", "[cluster]\nallow_proxies = true"));
        assertThat(directory.resolve("etc/systemd")).as("no unit is enabled").doesNotExist();
        startUnit(directory, UNIT, moved, http);
        startUnit(directory, PROXY_UNIT, moved, proxyHttp);
        assertThat(run("gzip", "-dc", directory + "/usr/share/man/man1/ringleader-proxy.1.gz"))
                .contains("servers");
        String manual = directory + "/usr/share/man/man1/ringleader-serve.1.gz";
        assertThat(isThere("man") ? run("man", "-l", manual) : run("gzip", "-dc", manual))
                .contains("SYNOPSIS");

        Assumptions.assumeTrue(isThere("lintian"), "The package works, but there is no lintian to check it.");
        run("lintian", "--allow-root", "--fail-on", "error", made[made.length - 1]);
    }
}
