<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>mainstay-client</artifactId>
  <name>Mainstay: Java client</name>
  <properties>
    <!-- Current Spring release lines still support this Java version. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>
  <dependencies>
    <!-- Relocated into the jar, to avoid conflicts with the application's protobuf version. -->
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-protocol</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <!-- Includes its own shaded Netty. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <!-- gRPC depends on it too. -->
    <dependency>
      <groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${shade.plugin.version}</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>true</createDependencyReducedPom>
              <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
              <artifactSet>
                <includes>
                  <include>io.mainstay:mainstay-protocol</include>
                  <include>com.google.protobuf:protobuf-java</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>com.google.protobuf</pattern>
                  <shadedPattern>io.mainstay.client.shaded.protobuf</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.mainstay.registry.v1</pattern>
                  <shadedPattern>io.mainstay.client.shaded.registry.v1</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.mainstay.configuration.v1</pattern>
                  <shadedPattern>io.mainstay.client.shaded.configuration.v1</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>google/protobuf/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
