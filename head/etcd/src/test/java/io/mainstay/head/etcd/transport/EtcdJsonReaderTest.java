package io.mainstay.head.etcd.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;

import io.grpc.StatusRuntimeException;
import io.mainstay.head.etcd.wire.TxnRequest;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;

class EtcdJsonReaderTest {

    private static final String TXN =
            "{'compare':[{'key':'YQ==','target':'MOD','result':1,'modRevision':'7'}],'x':[{}],'failure':null,'success':[{'request_txn':{'success':[{'request_put':{'key':'-_8','lease':-3,'prev_kv':true}}]}}]} {}"
                    .replace('\'', '"');

    @Test
    void whateverIsReadSurvivesARoundTrip() throws InterruptedException {
        Message prototype = TxnRequest.getDefaultInstance();
        Fuzzer.ofText(TXN)
                .rejectingWith(StatusRuntimeException.class)
                .run(
                        3_000,
                        input -> {
                            for (var reader = new EtcdJsonReader(input); reader.hasNext(); ) {
                                Message request = reader.next(prototype);
                                ByteArrayOutputStream out = new ByteArrayOutputStream();
                                EtcdJsonWriter.write(out, request, false);
                                assertThat(new EtcdJsonReader(out.toByteArray()).next(prototype))
                                        .isEqualTo(request);
                            }
                        });
    }
}
