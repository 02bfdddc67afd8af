package io.mainstay.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

import io.mainstay.head.etcd.wire.RequestOp;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Set;

/// Compares our messages with those of jetcd, since the differential test sees only their names.
class EtcdSchemaTest {

    private final Set<Descriptor> compared = new HashSet<>();

    @Test
    void fieldsHaveEtcdsNumbersAndTypes() {
        var file = io.etcd.jetcd.api.RequestOp.getDescriptor().getFile();
        for (Descriptor ours : RequestOp.getDescriptor().getFile().getMessageTypes()) {
            if (file.findMessageTypeByName(ours.getName()) instanceof Descriptor theirs) {
                compare(ours, theirs);
            }
        }
        assertThat(compared).hasSizeGreaterThan(25);
    }

    private void compare(Descriptor ours, Descriptor theirs) {
        if (!compared.add(ours)) {
            return;
        }
        for (FieldDescriptor expected : theirs.getFields()) {
            FieldDescriptor field = ours.findFieldByNumber(expected.getNumber());
            if (field == null) {
                assertThat(ours.getName()).as("lacks %s", expected).doesNotEndWith("Request");
                continue;
            }
            assertThat(describe(field)).isEqualTo(describe(expected));
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                compare(field.getMessageType(), expected.getMessageType());
            }
        }
    }

    private static String describe(FieldDescriptor field) {
        return field.getName() + field.getType() + field.isRepeated();
    }
}
