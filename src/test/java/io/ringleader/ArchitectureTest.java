package io.ringleader;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which roots and packages use which, and which classes use threads, clocks, files and sockets. */
@Tag("check")
class ArchitectureTest {
    private static final String ROOT = "io.ringleader.";
    private static final int METHOD_MAX_LINES = 70;
    private static final Pattern ASSERT_KEYWORD = Pattern.compile("^\\s*assert\\s.*");
    private static final Pattern IMPORT =
            Pattern.compile("import (?:static )?io\\.ringleader\\.([a-z.]+)\\.([A-Z]\\w*).*");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("io.ringleader");

    /**
     * For each package, the other packages that it may use. A package never uses a package that comes later in this
     * list.
     */
    private static final Map<String, List<String>> ARROWS = arrows();

    private static Map<String, List<String>> arrows() {
        Map<String, List<String>> arrows = new LinkedHashMap<>();
        addServer(arrows);
        addPrograms(arrows);
        addLab(arrows);
        return arrows;
    }

    private static void addServer(Map<String, List<String>> arrows) {
        arrows.put("loop", List.of());
        arrows.put("mark", List.of());
        arrows.put("invariant", List.of("mark"));
        arrows.put("budget", List.of("mark", "invariant", "loop"));
        arrows.put("ring", List.of());
        arrows.put("recovery", List.of());
        arrows.put("raft", List.of());
        arrows.put("machinecheck", List.of());
        arrows.put("driver", List.of("raft", "machinecheck"));
        arrows.put("store.command", List.of("mark", "invariant", "budget", "ring"));
        List<String> belowItems = List.of("mark", "invariant", "budget", "ring", "store.command");
        arrows.put("store.item", belowItems);
        arrows.put("store.execute", and(belowItems, "store.item"));
        arrows.put("store.old", List.of("store.command"));
        arrows.put("store.transaction", and(belowItems, "store.item", "store.execute", "store.old"));
        arrows.put("store", List.of("mark", "invariant", "budget", "ring"));
        arrows.put("memcached", List.of("store"));
        arrows.put("storage.disk", List.of("mark", "invariant", "loop"));
        arrows.put("storage.snapshot", List.of("mark", "invariant", "loop", "raft", "storage.disk"));
        arrows.put("storage.wal", List.of("mark", "invariant", "loop", "raft", "storage.disk", "storage.snapshot"));
        arrows.put("storage", List.of("recovery", "mark", "invariant", "loop", "raft"));
        arrows.put("net", List.of("recovery", "invariant", "loop", "budget"));
        arrows.put("config", List.of("recovery", "loop", "budget", "ring"));
        List<String> belowGateway = List.of(
                "mark",
                "invariant",
                "loop",
                "budget",
                "ring",
                "recovery",
                "raft",
                "store",
                "memcached",
                "storage",
                "net",
                "config");
        arrows.put("gateway.routing", belowGateway);
        arrows.put("gateway.transaction", and(belowGateway, "gateway.routing"));
        arrows.put("gateway.session", and(belowGateway, "gateway.routing", "gateway.transaction"));
        arrows.put("gateway.link", belowGateway);
        arrows.put("gateway", belowGateway);
        List<String> belowNode = and(belowGateway, "gateway");
        arrows.put("proxy", belowNode);
        List<String> withRouter = and(belowGateway, "gateway.routing");
        arrows.put("node.persist", belowGateway);
        arrows.put("node.cluster", and(withRouter, "node.persist"));
        arrows.put("node.apply", withRouter);
        List<String> belowReplica = and(withRouter, "node.apply", "node.persist");
        arrows.put("node.replica", belowReplica);
        arrows.put("node.transaction", and(withRouter, "gateway.transaction"));
        arrows.put("node.peer", and(belowReplica, "node.cluster", "node.replica"));
        arrows.put("node.repartition", and(belowReplica, "node.cluster"));
        List<String> belowAdmin =
                and(belowNode, "node.cluster", "node.apply", "node.persist", "node.replica", "node.transaction");
        arrows.put("node.admin", and(belowAdmin, "node.repartition"));
        arrows.put("node.status", and(belowAdmin, "node.admin"));
        arrows.put("node.link", and(belowAdmin, "node.peer", "node.repartition", "node.admin", "node.status"));
        arrows.put("node", belowNode);
        arrows.put("backup", List.of("loop", "raft", "store", "storage", "net", "config", "node.persist"));
        arrows.put("page", List.of());
        arrows.put("http", List.of("loop", "net", "config", "gateway", "node", "proxy", "page"));
    }

    private static void addPrograms(Map<String, List<String>> arrows) {
        List<String> belowProcess = List.of(
                "loop",
                "budget",
                "ring",
                "store",
                "memcached",
                "storage",
                "net",
                "config",
                "gateway",
                "node",
                "proxy",
                "backup",
                "http");
        arrows.put("process", belowProcess);
        List<String> belowCli = and(belowProcess, "process");
        arrows.put("cli.common", List.of("loop", "process"));
        arrows.put("cli.client", and(belowCli, "recovery", "cli.common"));
        arrows.put("cli.repartition", and(belowCli, "recovery", "cli.common", "cli.client"));
        arrows.put("cli.serve", and(belowCli, "cli.common"));
        arrows.put("cli.admin", and(belowCli, "cli.common", "cli.client"));
        arrows.put("cli.backup", and(belowCli, "cli.common", "cli.client", "cli.admin"));
        arrows.put("cli.keys", and(belowCli, "cli.common", "cli.client", "cli.backup"));
        arrows.put("cli.recover", and(belowCli, "recovery", "raft", "cli.common", "cli.client"));
        arrows.put("cli.importer", and(belowCli, "cli.common", "cli.client"));
        arrows.put("cli.local", and(belowCli, "cli.common", "cli.client", "cli.admin", "cli.serve"));
        arrows.put(
                "cli.kubernetes",
                and(belowCli, "cli.repartition", "cli.common", "cli.client", "cli.admin", "cli.serve"));
        arrows.put("cli", and(belowCli, "recovery", "raft"));
        arrows.put("embedded", List.of("loop", "config", "node", "process"));
    }

    private static void addLab(Map<String, List<String>> arrows) {
        List<String> product = List.copyOf(arrows.keySet());
        arrows.put("lab.linearizability", List.of());
        arrows.put("lab.protocol", List.of("lab.linearizability"));
        arrows.put("lab.spec", List.of("raft"));
        arrows.put("lab.trace", List.of("raft", "page"));
        arrows.put("lab.sim", and(product, "lab.linearizability", "lab.protocol", "lab.spec", "lab.trace"));
        arrows.put("lab.simulate", and(product, "lab.sim", "lab.trace"));
        arrows.put("lab.bench", List.of("loop", "ring", "config", "process", "cli.common"));
        List<String> inTheJar = List.copyOf(arrows.keySet());
        arrows.put("lab.script", List.of("raft", "config", "lab.spec"));
        arrows.put("lab.modelcheck", List.of("raft", "lab.spec", "lab.script"));
        arrows.put("lab.mutants", and(inTheJar, "lab.script"));
        arrows.put("lab.project", List.of("raft", "lab.spec", "lab.trace", "lab.mutants"));
        arrows.put("lab.common", List.of("lab.protocol"));
        arrows.put("lab.ringletjudge", List.of("driver", "lab.common", "lab.project"));
        arrows.put("lab.movejudge", List.of("lab.linearizability", "lab.project", "lab.ringletjudge"));
        arrows.put(
                "lab.learn",
                and(inTheJar, "lab.script", "lab.mutants", "lab.project", "lab.ringletjudge", "lab.movejudge"));
        arrows.put("lab.play", and(inTheJar, "lab.script", "lab.mutants", "lab.learn"));
        arrows.put("lab.example", List.of("raft", "driver"));
        arrows.put("lab.ringlet", List.of("raft", "driver"));
        arrows.put("lab.browser", List.of());
        arrows.put("lab.packaging", List.of());
        arrows.put("lab.manual", List.of("process", "cli"));
        arrows.put("lab.faults", and(inTheJar, "lab.common", "lab.mutants"));
        arrows.put("lab.compare", and(inTheJar, "lab.common", "lab.faults"));
    }

    private static List<String> and(List<String> some, String... more) {
        return Stream.concat(some.stream(), Stream.of(more)).toList();
    }

    /** The classes that all parts of a gateway or of a node share. These classes must use no part. */
    private static final Set<String> SHARED = Set.of(
            "gateway.BatchCodec",
            "gateway.BatchCut",
            "gateway.BatchRequest",
            "gateway.BatchResult",
            "gateway.ChangeNotice",
            "gateway.DurationHistogram",
            "gateway.FieldCodec",
            "gateway.GatewayLimits",
            "gateway.LockDelays",
            "gateway.LockTimes",
            "gateway.ServerIds",
            "gateway.SettingsInForce",
            "node.Environment");

    private static boolean isShared(JavaClass type) {
        return SHARED.stream()
                .anyMatch(name -> fileOf(type.getBaseComponentType()).equals(ROOT + name));
    }

    /** Every package may use these libraries and java.*. The next list names further libraries for some packages. */
    private static final List<String> LIBRARIES = List.of("org.slf4j..", "org.jctools..");

    private static final Map<String, List<String>> MORE_LIBRARIES = Map.of(
            "net", List.of("javax.crypto..", "jdk.net.."),
            "config", List.of("org.tomlj..", "javax.crypto.."),
            "process", List.of("com.sun.management.."),
            "cli", List.of("picocli..", "com.google.gson..", "javax.net.ssl..", "com.sun.management.."),
            "http", List.of("io.prometheus..", "com.sun.net.httpserver..", "com.google.gson.."),
            "lab", List.of("picocli..", "org.tomlj..", "org.HdrHistogram..", "javax..", "com.sun..", "org.teavm.."),
            "lab.bench", List.of("com.google.gson.."),
            "lab.browser", List.of("com.google.gson.."),
            "lab.mutants", List.of("org.junit.platform.."));

    @TestFactory
    Stream<DynamicTest> aPackageKnowsOnlyThoseBelowIt() {
        return ARROWS.entrySet().stream()
                .map(arrow -> DynamicTest.dynamicTest(arrow.getKey() + " knows " + arrow.getValue(), () -> {
                    List<String> known = new ArrayList<>(LIBRARIES);
                    known.add("java..");
                    known.add(ROOT + arrow.getKey() + "..");
                    arrow.getValue().forEach(name -> known.add(ROOT + name + ".."));
                    MORE_LIBRARIES.forEach((name, libraries) -> {
                        if ((arrow.getKey() + ".").startsWith(name + ".")) {
                            known.addAll(libraries);
                        }
                    });
                    check(classes()
                            .that(resideInAPackage(ROOT + arrow.getKey() + ".."))
                            .should()
                            .onlyDependOnClassesThat(resideInAnyPackage(known.toArray(String[]::new))
                                    .or(describe("are primitive", ArchitectureTest::isPrimitive))
                                    .or(describe("are shared", ArchitectureTest::isShared))));
                }));
    }

    @Test
    void socketsAndPeersDoNotKnowEachOther() {
        check(slices().matching(ROOT + "net.(*)").should().notDependOnEachOther());
    }

    @ParameterizedTest
    @CsvSource({"net", "storage", "store"})
    void theFoldersOfAPackageFormNoCycle(String name) {
        check(slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return type.getName().startsWith(ROOT + name + ".")
                                ? SliceIdentifier.of(type.getPackageName())
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "the folders of " + name;
                    }
                })
                .should()
                .beFreeOfCycles());
    }

    /** Reads the sources, because the compiler copies a constant, so a class file does not show where the constant is from. */
    @Test
    void theImportsOfTheProductFormNoCycleOfPackages() {
        Map<String, Set<String>> imports = new TreeMap<>();
        for (Path file : sources("main")) {
            String name = file.getParent().toString().replace('/', '.').replaceFirst(".*java\\." + ROOT, "");
            read(file).stream()
                    .map(IMPORT::matcher)
                    .filter(line -> line.matches() && !line.group(1).equals(name))
                    .filter(line -> !SHARED.contains(line.group(1) + "." + line.group(2)))
                    .forEach(line ->
                            imports.computeIfAbsent(name, _ -> new TreeSet<>()).add(line.group(1)));
        }
        assertThat(imports.get("storage.trash")).contains("storage");
        assertThat(imports.keySet())
                .filteredOn(name -> reachable(name, imports, new TreeSet<>()).contains(name))
                .as("the packages in a cycle")
                .isEmpty();
    }

    private static Set<String> reachable(String from, Map<String, Set<String>> imports, Set<String> found) {
        for (String next : imports.getOrDefault(from, Set.of())) {
            if (found.add(next)) {
                reachable(next, imports, found);
            }
        }
        return found;
    }

    @Test
    void sharedClassesKnowNoPartOfAGatewayOrNode() {
        check(noClasses()
                .that(describe("are shared", ArchitectureTest::isShared))
                .should()
                .dependOnClassesThat(resideInAnyPackage(ROOT + "gateway..", ROOT + "node..")
                        .and(describe("are not shared", type -> !isShared(type)))));
    }

    @Test
    void neitherTheGatewayNorTheProxyUsesANode() {
        check(noClasses()
                .that(resideInAnyPackage(ROOT + "gateway..", ROOT + "proxy.."))
                .should()
                .dependOnClassesThat(resideInAPackage(ROOT + "node..")));
    }

    @ParameterizedTest
    @CsvSource({"node.replica", "node.admin", "gateway.session"})
    void theClassesOfAPackageFormNoCycle(String name) {
        SliceAssignment byFile = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().equals(ROOT + name)
                        ? SliceIdentifier.of(fileOf(type))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the files of " + name;
            }
        };
        check(slices().assignedFrom(byFile).should().beFreeOfCycles());
    }

    @ParameterizedTest
    @CsvSource({"node.replica", "node.admin", "gateway.session", "gateway.routing", "node.peer"})
    void noClassAssignsTheFieldsOfAnother(String name) {
        assertThat(CLASSES.that(resideInAPackage(ROOT + name)).stream()
                        .flatMap(type -> type.getFieldAccessesToSelf().stream())
                        .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.SET)
                        .filter(access -> !fileOf(access.getOriginOwner()).equals(fileOf(access.getTargetOwner())))
                        .map(JavaFieldAccess::getDescription))
                .isEmpty();
    }

    private static String fileOf(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    @Test
    void everyPackageHasItsArrows() {
        Set<String> packages = CLASSES.stream()
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith(ROOT))
                .map(name -> name.substring(ROOT.length()))
                .filter(name -> !name.equals("lab"))
                .map(name -> name.replaceFirst("^(((cli|lab|node|gateway)\\.)?[^.]+).*", "$1"))
                .collect(Collectors.toSet());
        assertThat(ARROWS.keySet()).containsAll(packages);
    }

    @ParameterizedTest
    @CsvSource({
        "main, io.ringleader.lab",
        "main, org.junit",
        "lab, org.junit.jupiter",
        "lab, org.assertj",
        "lab, net.jqwik"
    })
    void aRootNamesNothingOfTheRootsThatUseIt(String root, String forbidden) {
        assertThat(sources(root))
                .filteredOn(file -> read(file).stream().anyMatch(line -> line.contains(forbidden)))
                .isEmpty();
    }

    /** Long unit tests run with a low priority, so the tests with real nodes may take the processors for minutes. */
    @Test
    void aLongUnitTestWaitsForNoProcessAndHasNoTimeout() {
        assertThat(sources("test"))
                .filteredOn(file -> !file.toString().endsWith("IT.java"))
                .filteredOn(
                        file -> read(file).stream().anyMatch(line -> line.trim().equals("@Tag(\"long\")")))
                .isNotEmpty()
                .noneMatch(file -> read(file).stream()
                        .anyMatch(line -> line.matches(".*(@Timeout|ProcessBuilder|new Socket|Await\\.).*")));
    }

    /** The driver is left out, because it is a library that a node does not use. */
    @Test
    void noTwoClassesOfTheProductHaveTheSameName() {
        assertThat(sources("main").stream()
                        .filter(file -> !file.getParent().endsWith("driver") && !file.endsWith("package-info.java"))
                        .map(Path::getFileName))
                .doesNotHaveDuplicates();
    }

    @Test
    void theLabHasItsOwnPackages() {
        assertThat(sources("lab/java")).allMatch(file -> file.startsWith("src/lab/java/io/ringleader/lab"));
    }

    @Test
    void thereAreThreeRoots() {
        assertThat(Path.of("src").toFile().list((src, root) -> Files.isDirectory(Path.of("src", root, "java"))))
                .containsExactlyInAnyOrder("main", "lab", "test");
    }

    @Test
    void everyPackageSaysWhatItIsFor() {
        assertThat(Stream.concat(sources("main").stream(), sources("lab/java").stream()))
                .allMatch(file -> Files.exists(file.resolveSibling("package-info.java")));
    }

    @ParameterizedTest
    @CsvSource({"gateway", "node"})
    void everyPartOfANodeNamesItsLoop(String half) {
        assertThat(sources("main/java/io/ringleader/" + half))
                .filteredOn(file -> file.endsWith("package-info.java"))
                .allMatch(file -> String.join(" ", read(file)).matches(".*(client|raft|store|log|snapshot) loop.*"));
    }

    @Test
    void raftIsAPureFunction() {
        check(noClasses()
                .that(resideInAPackage(ROOT + "raft.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "java.io..",
                                "java.nio.channels..",
                                "java.nio.file..",
                                "java.net..",
                                "java.util.concurrent..")
                        .or(named("java.util.Random", "java.lang.Process", "java.util.Timer"))));
    }

    @Test
    void pureCodeUsesNoClockThreadOrFile() {
        check(noClasses()
                .that(resideInAnyPackage(ROOT + "ring..", ROOT + "store..", ROOT + "memcached.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels..")
                        .or(FILES)
                        .or(THREADS)));
    }

    @Test
    void theCheckerOfHistoriesIsAPureFunction() {
        check(classes()
                .that(resideInAPackage(ROOT + "lab.linearizability.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                ROOT + "lab.linearizability..",
                                "java.lang..",
                                "java.util",
                                "java.math",
                                "java.util.function..",
                                "java.util.stream..")
                        .or(describe("are primitive", ArchitectureTest::isPrimitive))));
        check(noClasses()
                .that(resideInAPackage(ROOT + "lab.linearizability.."))
                .should()
                .dependOnClassesThat(THREADS.or(named("java.util.Random"))));
    }

    @Test
    void onlyListedClassesUseThreads() {
        check(noClasses()
                .that(notAllowed(
                        "io.ringleader.loop.ThreadLoop",
                        "io.ringleader.net.tcp.SelectorLoop",
                        "io.ringleader.net.tcp.HostNames",
                        "io.ringleader.storage.disk.GradualDeletion",
                        "io.ringleader.driver.",
                        "io.ringleader.embedded.",
                        "io.ringleader.process.",
                        "io.ringleader.cli."))
                .should()
                .dependOnClassesThat(THREADS));
    }

    @Test
    void onlyListedClassesReadTheTime() {
        check(noClasses()
                .that(notAllowed(
                        "io.ringleader.loop.SystemClock",
                        "io.ringleader.loop.ThreadLoop",
                        "io.ringleader.loop.TaskQueue",
                        "io.ringleader.machinecheck.",
                        "io.ringleader.net.tcp.SelectorLoop",
                        "io.ringleader.net.tcp.Acceptor",
                        "io.ringleader.driver.",
                        "io.ringleader.embedded.",
                        "io.ringleader.process.",
                        "io.ringleader.cli."))
                .should()
                .accessTargetWhere(describe("it reads a clock", ArchitectureTest::readsAClock)));
    }

    @Test
    void onlyListedClassesUseFiles() {
        check(noClasses()
                .that(notAllowed(
                        "io.ringleader.storage.disk.FileDisk",
                        "io.ringleader.storage.disk.GradualDeletion",
                        "io.ringleader.storage.DataDirectory",
                        "io.ringleader.config.TextFile",
                        "io.ringleader.loop.SystemClock",
                        "io.ringleader.net.tcp.LocalSockets",
                        "io.ringleader.lab.sim.workload.Backups",
                        "io.ringleader.driver.",
                        "io.ringleader.embedded.",
                        "io.ringleader.process.",
                        "io.ringleader.cli."))
                .should()
                .dependOnClassesThat(FILES));
    }

    @Test
    void onlyListedClassesUseSockets() {
        check(noClasses()
                .that(notAllowed(
                        "io.ringleader.net.",
                        "io.ringleader.lab.sim.Terminal",
                        "io.ringleader.driver.",
                        "io.ringleader.embedded.",
                        "io.ringleader.process.",
                        "io.ringleader.cli."))
                .should()
                .dependOnClassesThat(describe("are sockets", ArchitectureTest::isSocket)));
    }

    @Test
    void onlyCommandsWriteToTheTerminal() {
        check(noClasses()
                .that(notAllowed("io.ringleader.process.", "io.ringleader.cli."))
                .should()
                .accessTargetWhere(describe(
                        "it is a standard stream",
                        access -> access.getTargetOwner().isEquivalentTo(System.class)
                                && Set.of("out", "err", "in")
                                        .contains(access.getTarget().getName()))));
    }

    @Test
    void noCheckUsesTheKeywordAssert() {
        List<String> found = new ArrayList<>();
        for (Path file : sources()) {
            List<String> lines = read(file);
            for (int i = 0; i < lines.size(); i++) {
                if (ASSERT_KEYWORD.matcher(lines.get(i)).matches()) {
                    found.add(file + ":" + (i + 1));
                }
            }
        }
        assertThat(found).as("the assert keyword, which is off in production").isEmpty();
    }

    @Test
    void everyMethodFitsOnAScreen() throws IOException {
        List<Path> productSources =
                sources().stream().filter(file -> !file.startsWith("src/test")).toList();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
        JavacTask task = (JavacTask) compiler.getTask(
                null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(productSources));
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        List<String> found = new ArrayList<>();
        for (CompilationUnitTree unit : task.parse()) {
            new TreeScanner<Void, Void>() {
                @Override
                public Void visitMethod(MethodTree method, Void nothing) {
                    LineMap lines = unit.getLineMap();
                    long length = lines.getLineNumber(positions.getEndPosition(unit, method))
                            - lines.getLineNumber(positions.getStartPosition(unit, method))
                            + 1;
                    if (length > METHOD_MAX_LINES) {
                        found.add(unit.getSourceFile().getName() + " " + method.getName() + ": " + length + " lines");
                    }
                    return super.visitMethod(method, nothing);
                }
            }.scan(unit, null);
        }
        assertThat(found).as("methods of more than %d lines", METHOD_MAX_LINES).isEmpty();
    }

    private static final DescribedPredicate<JavaClass> THREADS = describe(
            "are threads or make them",
            type -> type.isEquivalentTo(Thread.class)
                    || type.getName().startsWith("java.lang.Thread$")
                    || type.isEquivalentTo(ThreadGroup.class)
                    || type.getName().equals("java.util.Timer")
                    || type.isAssignableTo("java.util.concurrent.Executor")
                    || type.isEquivalentTo(java.util.concurrent.CompletableFuture.class));

    private static final DescribedPredicate<JavaClass> FILES = describe(
            "are files",
            type -> type.isEquivalentTo(Files.class)
                    || type.isEquivalentTo(java.io.File.class)
                    || type.isEquivalentTo(java.io.RandomAccessFile.class)
                    || type.getName().matches("java\\.io\\.File(Input|Output)Stream|java\\.io\\.File(Reader|Writer)")
                    || type.isAssignableTo(java.nio.channels.FileChannel.class)
                    || type.isAssignableTo(java.nio.channels.FileLock.class));

    private static boolean isSocket(JavaClass type) {
        return type.isAssignableTo(java.nio.channels.NetworkChannel.class)
                || type.isAssignableTo(java.nio.channels.Selector.class)
                || type.isAssignableTo(java.net.Socket.class)
                || type.isAssignableTo(java.net.ServerSocket.class)
                || type.isAssignableTo(java.net.DatagramSocket.class);
    }

    private static boolean readsAClock(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        String name = access.getTarget().getName();
        return owner.equals("java.lang.System")
                        && Set.of("nanoTime", "currentTimeMillis").contains(name)
                || owner.startsWith("java.time.") && name.equals("now")
                || owner.startsWith("java.time.Clock") && name.startsWith("system")
                || owner.equals("java.util.Date") && name.equals("<init>");
    }

    private static boolean isPrimitive(JavaClass type) {
        return type.getBaseComponentType().isPrimitive();
    }

    private static DescribedPredicate<JavaClass> named(String... names) {
        return describe("are " + List.of(names), type -> List.of(names).contains(type.getName()));
    }

    /** The product and the simulator, in contrast to the programs around them. */
    private static final Pattern DETERMINISTIC =
            Pattern.compile("io\\.ringleader\\.(?!lab\\.(?!(sim|spec|linearizability|trace)\\.)).*");

    /**
     * The classes of the product and of the simulator, except these and the classes nested in them. A name that ends
     * with a dot stands for a package.
     */
    private static DescribedPredicate<JavaClass> notAllowed(String... names) {
        return describe(
                "are not " + List.of(names),
                type -> DETERMINISTIC.matcher(type.getName()).matches()
                        && Stream.of(names)
                                .noneMatch(name -> name.endsWith(".")
                                        ? type.getName().startsWith(name)
                                        : type.getName().equals(name)
                                                || type.getName().startsWith(name + "$")));
    }

    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(CLASSES);
    }

    private static Collection<Path> sources() {
        return sources("");
    }

    private static Collection<Path> sources(String folder) {
        try (Stream<Path> files = Files.walk(Path.of("src", folder))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
