<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
    <relativePath>..</relativePath>
  </parent>
  <artifactId>mainstay-packaging</artifactId>
  <name>Mainstay: packaging</name>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-cli</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <!-- Enforces the build order, because the packaged files are taken from that module's build directory. -->
    <dependency>
      <groupId>io.mainstay</groupId><artifactId>mainstay-server</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${fabric8.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${fabric8.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><version>${fabric8.version}</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests share one set of packages. -->
      <plugin><artifactId>maven-surefire-plugin</artifactId><configuration><forkCount>1</forkCount></configuration></plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>program</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
