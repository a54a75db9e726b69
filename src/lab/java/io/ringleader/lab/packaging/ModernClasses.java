package io.ringleader.lab.packaging;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;

/**
 * Gives the classes of picocli in a jar the version and the stack maps of Java 8. They are compiled for Java 5. Java 25 leaves such classes
 * out of an ahead-of-time cache, and also each class that implements one of their interfaces.
 */
public final class ModernClasses {
    private ModernClasses() {}

    /** @param args the jar */
    public static void main(String[] args) throws IOException {
        ClassFile format = ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                ClassFile.ClassHierarchyResolverOption.of(
                        ClassHierarchyResolver.ofClassLoading(ModernClasses.class.getClassLoader())));
        ClassTransform newVersion = (out, part) ->
                out.with(part instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : part);
        ClassTransform modern = newVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(args[0]));
                Stream<Path> files = Files.walk(jar.getPath("picocli"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                FileTime time = Files.getLastModifiedTime(file);
                Files.write(file, format.transformClass(format.parse(file), modern));
                // so that each build gives the same bytes
                Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, time);
            }
        }
    }
}
