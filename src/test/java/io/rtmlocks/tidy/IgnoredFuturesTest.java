// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.rtmlocks.Main;
import io.rtmlocks.harness.Tags;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No future of Vert.x is dropped before somebody handles its failure, which includes what a step of its chain has thrown. Error Prone
 * checks this only for the futures of Java.
 */
@Tag(Tags.SLOW)
class IgnoredFuturesTest {

    private static final Pattern RETURNS_FUTURE = Pattern.compile(".*\\)Lio/vertx/core/(Composite)?Future;");
    private static final Pattern HANDLES_FAILURE = Pattern.compile(".*\\.on(Failure|Complete)");

    /** A write or a close fails when the connection ends, which its own handlers report. A timer fails when it is cancelled. */
    private static final Pattern FAILS_HARMLESSLY = Pattern.compile("io/vertx/core/((http|net)/.*|Timer\\.onSuccess)");

    @Test
    void everyFuture_hasItsFailureHandled() throws IOException {
        List<String> ignored = new ArrayList<>();
        for (var type : new ClassFileImporter()
                .importUrl(Main.class.getProtectionDomain().getCodeSource().getLocation())) {
            ignored.addAll(ignoredFuturesIn(type.getName()));
        }

        assertThat(ignored)
                .as("end each with onFailure(FailureScope.TASK::report), or return it")
                .isEmpty();
    }

    @Test
    void plantedFault_isFound() throws IOException {
        assertThat(ignoredFuturesIn(Planted.class.getName()))
                .singleElement()
                .asString()
                .contains("ignores");
    }

    /** Only read as bytecode. */
    static final class Planted {
        void ignores(Future<String> future) {
            future.map(String::length).onSuccess(length -> {});
        }

        void handles(Future<String> future) {
            future.map(String::length).onFailure(failure -> {}).onSuccess(length -> {});
        }
    }

    private static List<String> ignoredFuturesIn(String className) throws IOException {
        List<String> found = new ArrayList<>();
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new DroppedResults(className + "." + name, found);
            }
        };
        new ClassReader(className).accept(methods, ClassReader.SKIP_DEBUG);
        return found;
    }

    /** Finds the calls whose future is popped off the stack. */
    private static final class DroppedResults extends MethodVisitor {
        private final String method;
        private final List<String> found;

        /** The last call, if it has returned a future whose failure nobody handles yet. */
        private String unhandled = "";

        private boolean isChainHandled;

        DroppedResults(String method, List<String> found) {
            super(Opcodes.ASM9);
            this.method = method;
            this.found = found;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            String call = owner + "." + name;
            unhandled = "";
            if (RETURNS_FUTURE.matcher(descriptor).matches()) {
                isChainHandled =
                        HANDLES_FAILURE.matcher(call).matches() || (isChainHandled && name.equals("onSuccess"));
                unhandled = isChainHandled || FAILS_HARMLESSLY.matcher(call).matches() ? "" : call;
            }
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            unhandled = "";
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.POP && !unhandled.isEmpty()) {
                found.add(method + " drops " + unhandled);
            }
            unhandled = "";
            isChainHandled &= opcode != Opcodes.POP;
        }
    }
}
