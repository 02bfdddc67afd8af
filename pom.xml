<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.mainstay</groupId>
  <artifactId>mainstay</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Mainstay</name>
  <description>The backbone of a microservice system in one program.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- Listed in layer order. A module may depend only on modules above it in this list, and compiles
       only against its dependencies. -->
  <modules>
    <module>common</module>
    <module>codegen</module>
    <module>codegen/formats</module>
    <module>platform</module>
    <module>lua</module>
    <module>kernel</module>
    <module>domain/access</module>
    <module>domain/registry</module>
    <module>domain/messaging</module>
    <module>domain/coordination</module>
    <module>domain/kv</module>
    <module>domain/configuration</module>
    <module>domain/gateway</module>
    <module>domain/transactions</module>
    <module>domain/topics</module>
    <module>domain/rocketmq</module>
    <module>domain/keyspace</module>
    <module>client/protocol</module>
    <module>client/java</module>
    <module>client/transactions</module>
    <module>client/transactions-spring</module>
    <module>client/bom</module>
    <module>client/spring</module>
    <module>client/spring-boot-starter</module>
    <module>client/spring-boot3-starter</module>
    <module>head/base</module>
    <module>head/tcp</module>
    <module>head/messaging</module>
    <module>head/web</module>
    <module>head/rpc</module>
    <module>head/eureka</module>
    <module>head/http</module>
    <module>head/grpc</module>
    <module>head/amqp</module>
    <module>head/amqp10</module>
    <module>head/openwire</module>
    <module>head/stomp</module>
    <module>head/mqtt</module>
    <module>head/zookeeper</module>
    <module>head/etcd</module>
    <module>head/consul</module>
    <module>head/dns</module>
    <module>head/gateway</module>
    <module>head/rabbitmq</module>
    <module>head/dtm</module>
    <module>head/nacos</module>
    <module>head/config</module>
    <module>head/kafka</module>
    <module>head/rocketmq</module>
    <module>head/redis</module>
    <module>head/seata</module>
    <module>console</module>
    <module>cli</module>
    <module>server</module>
    <module>client/junit</module>
    <module>testkit</module>
    <module>testkit/tools</module>
    <module>packaging</module>
    <module>demo/service</module>
    <module>it/fixtures/demo-service-older</module>
    <module>demo/service-streaming</module>
    <module>it/fixtures/demo-service-streaming-older</module>
    <module>examples/gateway</module>
    <module>it/fixtures/eureka-peer</module>
    <module>it/fixtures/gateway-peer</module>
    <module>examples/spring-amqp</module>
    <module>it/fixtures/spring-amqp-older</module>
    <module>examples/spring-stream</module>
    <module>it/fixtures/spring-stream-older</module>
    <module>demo/sale</module>
    <module>examples/spring-saga</module>
    <module>it/fixtures/spring-saga-older</module>
    <module>examples/spring-kafka</module>
    <module>examples/spring-locks</module>
    <module>examples/spring-zookeeper</module>
    <module>examples/spring-cloud-alibaba</module>
    <module>it/fixtures/kafka-connect</module>
    <module>examples/dtm</module>
    <module>it/fixtures/dubbo</module>
    <module>examples/seata</module>
    <module>it/fixtures/perf-test</module>
    <module>demo/runner</module>
    <module>bench</module>
    <module>it</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The version catalog. All versions are defined here and nowhere else. -->
    <agrona.version>2.7.2</agrona.version>
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <druid.version>1.2.28</druid.version>
    <errorprone.version>2.54.0</errorprone.version>
    <!-- Warnings do not fail the build, and they slow down the compiler. Set this property to an empty value to see them. -->
    <errorprone.warnings>-XepDisableAllWarnings</errorprone.warnings>
    <!-- Checks for what the code does not use: Android, dependency injection, AutoValue, Flogger, Joda, JUnit 3 and 4,
         Mockito, Truth, Guava and Error Prone's annotations. They would cost a sixth of Error Prone's time. -->
    <errorprone.unused>
      -Xep:AndroidInjectionBeforeSuper:OFF -Xep:BundleDeserializationCast:OFF -Xep:IsLoggableTagLength:OFF -Xep:MislabeledAndroidString:OFF
      -Xep:ParcelableCreator:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF
      -Xep:GuiceInjectOnFinalField:OFF -Xep:InjectOnMemberAndConstructor:OFF -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:MisplacedScopeAnnotations:OFF
      -Xep:MoreThanOneInjectableConstructor:OFF -Xep:InjectMoreThanOneScopeAnnotationOnClass:OFF -Xep:OverlappingQualifierAndScopeAnnotation:OFF
      -Xep:OverridesJavaxInjectableMethod:OFF -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:DaggerProvidesNull:OFF
      -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF
      -Xep:FloggerLogVarargs:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:JodaToSelf:OFF -Xep:JUnit3TestNotRun:OFF
      -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF
      -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitParameterMethodNotFound:OFF -Xep:ParametersButNotParameterized:OFF
      -Xep:TestParametersNotInitialized:OFF -Xep:TheoryButNoTheories:OFF -Xep:MockitoUsage:OFF -Xep:DoNotMock:OFF -Xep:ProtoTruthMixedDescriptors:OFF
      -Xep:ShouldHaveEvenArgs:OFF -Xep:MissingTestCall:OFF -Xep:AsyncCallableReturnsNull:OFF -Xep:AsyncFunctionReturnsNull:OFF
      -Xep:CheckNotNullMultipleTimes:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF -Xep:LenientFormatStringValidation:OFF
      -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:PrivateSecurityContractProtoAccess:OFF
      -Xep:CompileTimeConstant:OFF -Xep:ForOverride:OFF -Xep:Immutable:OFF -Xep:RestrictedApi:OFF -Xep:GuardedBy:OFF -Xep:IncompatibleArgumentType:OFF
      -Xep:FormatStringAnnotation:OFF
    </errorprone.unused>
    <google-java-format.version>1.36.0</google-java-format.version>
    <grpc.version>1.86.0</grpc.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- A transitive dependency of Vert.x, Kafka and stock clients. Mainstay's code does not use it. -->
    <jackson2.version>2.23.1</jackson2.version>
    <fabric8.version>8.0.0</fabric8.version>
    <jline.version>4.5.0</jline.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <opentest4j.version>1.3.0</opentest4j.version>
    <gson.version>2.15.0</gson.version>
    <!-- Pinned, because Mainstay uses an internal Kafka API. Verify each upgrade with the simulation. -->
    <kafka.version>4.4.0</kafka.version>
    <yammer-metrics.version>2.2.0</yammer-metrics.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <qpid-jms.version>2.7.0</qpid-jms.version>
    <protonj2.version>1.5.0</protonj2.version>
    <netty.version>4.2.22.Final</netty.version>
    <jgit.version>8.0.0.202612020050-r</jgit.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <nullaway.version>0.14.4</nullaway.version>
    <oauth2-oidc-sdk.version>11.39.1</oauth2-oidc-sdk.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <cron-utils.version>9.2.1</cron-utils.version>
    <aws-lightweight-client.version>0.1.24</aws-lightweight-client.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.37.1</protobuf.version>
    <re2j.version>1.9</re2j.version>
    <selenium.version>4.55.0</selenium.version>
    <slf4j.version>2.0.20</slf4j.version>
    <commons-io.version>2.22.0</commons-io.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <unboundid-ldapsdk.version>7.0.7</unboundid-ldapsdk.version>
    <vertx.version>5.2.5</vertx.version>
    <!-- Reference servers and stock clients, used only by tests, benchmarks and examples. Newer release trains are incomplete on Maven Central. -->
    <rocketmq-4.version>4.9.8</rocketmq-4.version>
    <rocketmq-5.version>5.3.3</rocketmq-5.version>
    <nacos-1.version>1.4.8</nacos-1.version>
    <nacos-2.version>2.5.1</nacos-2.version>
    <nacos-3.version>3.1.1</nacos-3.version>
    <kafka-older.version>3.9.1</kafka-older.version>
    <zookeeper-of-kafka.version>3.8.4</zookeeper-of-kafka.version>
    <activemq.version>6.1.8</activemq.version>
    <spring-boot.version>4.0.9</spring-boot.version>
    <spring-cloud.version>2025.1.2</spring-cloud.version>
    <spring-boot-older.version>3.4.5</spring-boot-older.version>
    <spring-cloud-older.version>2024.0.1</spring-cloud-older.version>
    <reactor-netty.version>1.3.6</reactor-netty.version>
    <spring-framework.version>7.0.8</spring-framework.version>
    <!-- The newest version whose config module is published. That of the release train's version is not. -->
    <spring-cloud-zookeeper.version>5.0.1</spring-cloud-zookeeper.version>
    <spring-cloud-netflix.version>5.0.2</spring-cloud-netflix.version>
    <!-- The server of the release train's version is not published. -->
    <spring-cloud-config.version>5.0.5</spring-cloud-config.version>
    <spring-cloud-alibaba.version>2025.1.0.0</spring-cloud-alibaba.version>
    <apollo.version>2.4.0</apollo.version>
    <sentinel.version>1.8.8</sentinel.version>
    <eureka.version>2.0.6</eureka.version>
    <amqp-client.version>5.35.0</amqp-client.version>
    <paho.version>1.2.5</paho.version>
    <hivemq-client.version>1.4.2</hivemq-client.version>
    <jedis.version>7.0.0</jedis.version>
    <jetcd.version>0.8.7</jetcd.version>
    <lettuce.version>6.8.2.RELEASE</lettuce.version>
    <redisson.version>4.8.0</redisson.version>
    <shedlock.version>6.9.2</shedlock.version>
    <h2.version>2.6.260</h2.version>
    <postgresql.version>42.7.15</postgresql.version>
    <mariadb-client.version>3.5.6</mariadb-client.version>
    <!-- In XA mode, Seata loads a class that later versions of the MariaDB driver do not have. -->
    <mariadb-client-older.version>2.7.12</mariadb-client-older.version>
    <dtm-client.version>2.1.5</dtm-client.version>
    <dubbo.version>3.3.5</dubbo.version>
    <seata.version>2.5.0</seata.version>
    <xz.version>1.13</xz.version>
    <!-- For Kafka's library and Seata's compressors. -->
    <lz4.version>1.17.1</lz4.version>
    <zstd.version>1.6.0-3</zstd.version>
    <!-- The client versions of the two Spring Boot release lines. Mainstay's own tests use another version. -->
    <spring-amqp-client.version>5.27.1</spring-amqp-client.version>
    <spring-amqp-client-older.version>5.22.0</spring-amqp-client-older.version>
    <perf-test.version>2.22.1</perf-test.version>
    <perf-test.micrometer.version>1.14.1</perf-test.micrometer.version>
    <zookeeper.version>3.9.4</zookeeper.version>
    <rabbitmq-http-client.version>5.4.0</rabbitmq-http-client.version>
    <curator.version>5.9.0</curator.version>
    <!-- Runtime dependencies of the ZooKeeper server. -->
    <dropwizard-metrics.version>4.1.12.1</dropwizard-metrics.version>
    <snappy.version>1.1.10.13</snappy.version>
    <!-- Plugins. -->
    <clean.plugin.version>3.5.0</clean.plugin.version>
    <compiler.plugin.version>3.16.0</compiler.plugin.version>
    <dependency.plugin.version>3.11.0</dependency.plugin.version>
    <enforcer.plugin.version>3.8.0</enforcer.plugin.version>
    <exec.plugin.version>3.8.1</exec.plugin.version>
    <commit-id.plugin.version>10.1.1</commit-id.plugin.version>
    <jar.plugin.version>3.5.1</jar.plugin.version>
    <os.plugin.version>1.7.1</os.plugin.version>
    <protobuf.plugin.version>0.6.1</protobuf.plugin.version>
    <shade.plugin.version>3.6.2</shade.plugin.version>
    <resources.plugin.version>3.5.0</resources.plugin.version>
    <spotless.plugin.version>3.12.0</spotless.plugin.version>
    <surefire.plugin.version>3.7.0</surefire.plugin.version>
    <!-- Number of JVMs that run a module's test classes. Modules whose tests mostly wait set it higher. -->
    <test.forks>1</test.forks>
    <test.timeout>20m</test.timeout>
    <test.reports>${project.build.directory}/surefire-reports</test.reports>
    <!-- Set to true to build the program without compiling the tests. -->
    <tests.compile.skip>false</tests.compile.skip>
    <!-- Flags for test JVMs. A module can override them. -->
    <!-- Most tests end before C2 pays off. Long runs, and runs with many seeds, turn it on. -->
    <test.jvm.tiers>-XX:TieredStopAtLevel=1</test.jvm.tiers>
    <!-- Saves a seventh of a node's start. Nodes in their own processes, and long runs, verify bytecode. -->
    <test.jvm.verification>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm.verification>
    <!-- Cheap password hashes. The access domain and long runs use the real cost. -->
    <test.jvm.hashing>-Dmainstay.test.argon2-kib=256</test.jvm.hashing>
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=128m -XX:ReservedCodeCacheSize=240m --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</test.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson2.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-codegen</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-access</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-messaging</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-configuration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-transactions</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-topics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-topics</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-rocketmq</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-lua</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-keyspace</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-keyspace</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-tcp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-messaging</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-coordination</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-web</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-eureka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-zookeeper</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-consul</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-dns</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-amqp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-amqp10</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-openwire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-stomp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-mqtt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-rabbitmq</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-dtm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-nacos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-rocketmq</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-redis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-seata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-transactions-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-transactions-spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-test-tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <!-- gRPC and protobuf depend on different versions of this. -->
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>${opentelemetry-proto.version}</version>
        <exclusions><exclusion><groupId>io.grpc</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress.version}</version></dependency>
      <dependency><groupId>com.github.davidmoten</groupId><artifactId>aws-lightweight-client-java</artifactId><version>${aws-lightweight-client.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose-jwt.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${oauth2-oidc-sdk.version}</version></dependency>
      <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId><version>${unboundid-ldapsdk.version}</version></dependency>
      <dependency><groupId>com.alibaba</groupId><artifactId>druid</artifactId><version>${druid.version}</version></dependency>
      <dependency>
        <groupId>org.eclipse.jgit</groupId><artifactId>org.eclipse.jgit</artifactId><version>${jgit.version}</version>
        <!-- Only the Bloom filters of commit graphs use it. -->
        <exclusions><exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>${cron-utils.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>${amqp-client.version}</version></dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>${mariadb-client.version}</version></dependency>
      <dependency><groupId>io.github.dtm-labs</groupId><artifactId>dtmcli-core</artifactId><version>${dtm-client.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>perf-test</artifactId><version>${perf-test.version}</version></dependency>
      <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>http-client</artifactId><version>${rabbitmq-http-client.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-x-discovery</artifactId><version>${curator.version}</version></dependency>
      <!-- The upstream test suites, which run against a node. -->
      <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-test</artifactId><version>${curator.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-client</artifactId><version>${curator.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-framework</artifactId><version>${curator.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><version>${curator.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.mockito</groupId><artifactId>mockito-core</artifactId><version>4.9.0</version></dependency>
      <dependency><groupId>org.hamcrest</groupId><artifactId>hamcrest</artifactId><version>2.2</version></dependency>
      <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>1.5.0</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${dropwizard-metrics.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.yammer.metrics</groupId><artifactId>metrics-core</artifactId><version>${yammer-metrics.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
      <!-- Not needed: Mainstay neither reads Kafka's metadata nor prints Kafka messages as JSON. -->
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId></exclusion>
          <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator-api</artifactId><version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId></exclusion>
          <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-coordinator-common</artifactId><version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId></exclusion>
          <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Nullness annotations for all modules. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>${clean.plugin.version}</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>${resources.plugin.version}</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>${jar.plugin.version}</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>${dependency.plugin.version}</version></plugin>
        <plugin><groupId>io.github.git-commit-id</groupId><artifactId>git-commit-id-maven-plugin</artifactId><version>${commit-id.plugin.version}</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>${exec.plugin.version}</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler.plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-try,-exports,-requires-automatic</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration><skip>${tests.compile.skip}</skip></configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.plugin.version}</version>
          <configuration>
            <argLine>${test.jvm.args} ${test.jvm.tiers} ${test.jvm.verification} ${test.jvm.hashing} -Dmainstay.patience=4</argLine>
            <forkCount>${test.forks}</forkCount>
            <reportsDirectory>${test.reports}</reportsDirectory>
            <!-- With two JVMs the order matters: the slowest classes must not run last. -->
            <runOrder>reversealphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <!-- A hanging test times out and reports where it is stuck, before the whole run is aborted. -->
            <properties>
              <configurationParameters>junit.jupiter.execution.timeout.default = ${test.timeout}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.plugin.version}</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>AOSP</style>
                <reorderImports>true</reorderImports>
                <formatJavadoc>false</formatJavadoc>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${enforcer.plugin.version}</version>
          <executions>
            <execution>
              <id>house-rules</id>
              <goals><goal>enforce</goal></goals>
              <configuration>
                <rules>
                  <requireJavaVersion><version>[25,)</version><message>Building Mainstay requires JDK 25. Use ./mainstay, which finds or installs it.</message></requireJavaVersion>
                  <requireMavenVersion><version>[3.10,)</version><message>Building Mainstay requires Maven 3.10. Use ./mainstay, which finds or installs it.</message></requireMavenVersion>
                  <bannedDependencies>
                    <excludes>
                      <exclude>org.lz4:lz4-java</exclude>
                      <exclude>commons-collections:commons-collections:(,3.2.2)</exclude>
                      <exclude>log4j:log4j</exclude>
                      <exclude>com.alibaba:fastjson</exclude>
                      <exclude>net.jqwik:*</exclude>
                      <exclude>org.mockito:*</exclude>
                    </excludes>
                    <includes>
                      <!-- Needed only by Curator's test suite, which runs against a node. -->
                      <include>org.mockito:mockito-core:4.9.0:jar:test</include>
                      <!-- Needed only by RocketMQ's stock client in tests. -->
                      <include>com.alibaba:fastjson:1.2.83:jar:test</include>
                    </includes>
                  </bannedDependencies>
                  <dependencyConvergence/>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Fixtures that only the long tests use. -->
    <profile>
      <id>long</id>
      <activation><property><name>mainstay.long</name><value>true</value></property></activation>
      <properties>
        <test.jvm.tiers>-XX:+TieredCompilation</test.jvm.tiers>
        <test.jvm.verification/>
        <test.jvm.hashing/>
      </properties>
      <modules>
        <module>it/fixtures/kafka-peer</module>
        <module>it/fixtures/kafka-zookeeper</module>
        <module>it/fixtures/rocketmq-peer</module>
        <module>it/fixtures/redis-frameworks</module>
        <module>it/fixtures/spring-stomp</module>
        <module>it/fixtures/seata-older</module>
        <module>it/fixtures/activemq-spring</module>
        <module>it/fixtures/rocketmq-spring</module>
        <module>it/fixtures/config-peer</module>
        <module>it/fixtures/spring-bus</module>
        <module>it/fixtures/spring-consul</module>
        <module>it/fixtures/nacos-frameworks</module>
        <module>it/fixtures/jms-suites</module>
      </modules>
    </profile>
    <!-- A third party's build of the Nacos server, for manual comparisons only. -->
    <profile>
      <id>live-nacos</id>
      <activation><property><name>mainstay.live-nacos</name><value>true</value></property></activation>
      <modules><module>it/fixtures/nacos-peer</module></modules>
    </profile>
    <!-- Runs tests on the output of an earlier build. Otherwise each build shades the client again,
         which recompiles its dependents and invalidates the start cache of the test nodes. -->
    <profile>
      <id>prebuilt</id>
      <properties>
        <maven.gitcommitid.skip>true</maven.gitcommitid.skip>
        <maven.main.skip>true</maven.main.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <mdep.skip>true</mdep.skip>
        <protoc.skip>true</protoc.skip>
        <tests.compile.skip>true</tests.compile.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin><artifactId>maven-shade-plugin</artifactId><version>${shade.plugin.version}</version><configuration><skip>true</skip></configuration></plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- All static checks: formatting, Error Prone, nullness and dependency rules. `./mainstay test` enables this profile. -->
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin><artifactId>maven-enforcer-plugin</artifactId></plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><id>layout</id><phase>validate</phase><goals><goal>check</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <!-- Loads Error Prone once; see scripts/SharedPluginLoader.java. Only javac's legacy API honours -XDprocloader. -->
            <configuration><forceLegacyJavacApi>true</forceLegacyJavacApi></configuration>
            <executions>
              <!-- NullAway checks main sources only: tests pass null on purpose. -->
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-XDprocloader=SharedPluginLoader</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-.* ${errorprone.unused} ${errorprone.warnings} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false -Xep:StatementSwitchToExpressionSwitch:OFF</arg>
                  </compilerArgs>
                  <annotationProcessorPaths combine.children="append">
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
              <!-- Tests get every check of severity "error", and two that find a test which cannot fail. -->
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-XDprocloader=SharedPluginLoader</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-.* ${errorprone.unused} -XepDisableAllWarnings -Xep:MissingFail:ERROR -Xep:AssertionFailureIgnored:ERROR</arg>
                  </compilerArgs>
                  <annotationProcessorPaths combine.children="append">
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
