package io.mandate.verify.api;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The types and members of a source file, with their Javadoc. The file is only parsed. */
final class Declarations {
    /**
     * @param type the binary name of the type, or of the member's type
     * @param member as {@link #key} writes it; empty for the type itself
     * @param javadoc empty if there is none
     * @param outer the declaration around this one; null for a top-level type
     */
    record Declaration(
            String type,
            String member,
            String javadoc,
            boolean isDeprecated,
            String place,
            @Nullable Declaration outer) {}

    private final DocTrees trees;
    private final CompilationUnitTree file;
    private final List<Declaration> found = new ArrayList<>();

    private Declarations(DocTrees trees, CompilationUnitTree file) {
        this.trees = trees;
        this.file = file;
    }

    static List<Declaration> in(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Declaration> all = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree file : task.parse()) {
                Declarations ofFile = new Declarations(DocTrees.instance(task), file);
                file.getTypeDecls().forEach(type -> ofFile.add(new TreePath(new TreePath(file), type), null));
                all.addAll(ofFile.found);
            }
        }
        return all;
    }

    /** Reduces a member of the source or of a baseline to its name and the simple names of its parameters' types. */
    static String key(String member) {
        String text = member.replaceFirst("^static ", "").replaceAll("@\\w+ ?", "");
        while (text.contains("<")) {
            text = text.replaceAll("<[^<>]*>", "");
        }
        return text.replaceFirst("(: | throws ).*", "").replace("...", "[]").replaceAll("\\w+[.$]| ", "");
    }

    private void add(TreePath path, @Nullable Declaration outer) {
        if (path.getLeaf() instanceof ClassTree type) {
            String name = (outer == null ? file.getPackageName() + "." : outer.type() + "$") + type.getSimpleName();
            Declaration added = add(path, name, "", type.getModifiers(), outer);
            type.getMembers().forEach(member -> add(new TreePath(path, member), added));
        } else if (outer != null && path.getLeaf() instanceof MethodTree method) {
            String name = method.getName().contentEquals("<init>")
                    ? "new"
                    : method.getName().toString();
            String parameters = method.getParameters().stream()
                    .map(each -> each.getType().toString())
                    .collect(Collectors.joining(",", "(", ")"));
            add(path, outer.type(), key(name + parameters), method.getModifiers(), outer);
        } else if (outer != null && path.getLeaf() instanceof VariableTree field) {
            add(path, outer.type(), field.getName().toString(), field.getModifiers(), outer);
        }
    }

    private Declaration add(
            TreePath path, String type, String member, ModifiersTree modifiers, @Nullable Declaration outer) {
        long line = file.getLineMap().getLineNumber(trees.getSourcePositions().getStartPosition(file, path.getLeaf()));
        Declaration declaration = new Declaration(
                type,
                member,
                Objects.requireNonNullElse(trees.getDocComment(path), ""),
                modifiers.getAnnotations().stream()
                        .anyMatch(each -> each.toString().startsWith("@Deprecated")),
                file.getSourceFile().getName() + ":" + line,
                outer);
        found.add(declaration);
        return declaration;
    }
}
