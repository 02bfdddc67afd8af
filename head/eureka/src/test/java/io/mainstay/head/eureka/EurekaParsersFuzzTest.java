package io.mainstay.head.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class EurekaParsersFuzzTest {

    private static final String INSTANCE =
            """
            {"instanceId":"a:1","hostName":"a","app":"SHOP","ipAddr":"10.0.0.1","status":"UP",
             "port":{"$":8080,"@enabled":"true"},"lastDirtyTimestamp":"1700000000000",
             "dataCenterInfo":{"@class":"com.netflix.appinfo.MyDataCenterInfo","name":"MyOwn"},
             "leaseInfo":{"renewalIntervalInSecs":30,"durationInSecs":90},"metadata":{"k":"v"}}""";

    private static Fuzzer fuzzer(String sample) {
        return Fuzzer.ofText(sample).rejectingWith(InvalidEurekaInputException.class);
    }

    private static void register(InstanceDocument document) throws InvalidEurekaInputException {
        EurekaRegistrationMapper.toRegistration(document, "default", "SHOP", false);
    }

    @Test
    void jsonRegistrations() throws Exception {
        fuzzer("{\"instance\":" + INSTANCE + "}")
                .run(800, input -> register(EurekaJsonReader.readInstance(input)));
    }

    @Test
    void xmlRegistrations() throws Exception {
        fuzzer(
                        """
                        <?xml version="1.0" encoding="UTF-8"?><instance><instanceId>a:1</instanceId>
                        <hostName>a</hostName><app>SHOP</app><ipAddr>10.0.0.1</ipAddr>
                        <port enabled="true">8080</port><dataCenterInfo class="c"><name>MyOwn</name>
                        </dataCenterInfo><metadata><a__b_-c_.0041>v&amp;</a__b_-c_.0041></metadata>
                        </instance>""")
                .run(500, input -> register(EurekaXmlReader.readInstance(input)));
    }

    @Test
    void replicationBatches() throws Exception {
        fuzzer(
                        """
                        {"replicationList":[{"appName":"SHOP","id":"a:1","lastDirtyTimestamp":1,
                         "status":"UP","action":"Register","instanceInfo":%s}]}"""
                                .formatted(INSTANCE))
                .run(500, EurekaJsonReader::readBatch);
    }

    @Test
    void responsesOfPeers() throws Exception {
        fuzzer(
                        "{\"applications\":{\"application\":[{\"name\":\"SHOP\",\"instance\":[%s]}]}}"
                                .formatted(INSTANCE))
                .run(500, EurekaPeerCodec::parseApplications);
        fuzzer(
                        "{\"responseList\":[{\"statusCode\":409,\"responseEntity\":%s}]}"
                                .formatted(INSTANCE))
                .run(500, EurekaPeerCodec::parseResults);
    }

    @Test
    void paths() throws Exception {
        Fuzzer.ofText("/ns/team-a/eureka/v2/apps/SHOP/host%3A80/status")
                .rejectingWith(InvalidEurekaInputException.class)
                .run(1_000, input -> EurekaPath.parse(new String(input, UTF_8), "default"));
    }
}
