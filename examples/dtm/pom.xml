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
  <artifactId>mainstay-example-dtm</artifactId>
  <name>Mainstay: dtm Java client example</name>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <!-- Use the third-party dependency tree as published. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.github.dtm-labs</groupId><artifactId>dtmcli-java</artifactId><version>${dtm-client.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>program</id>
            <!-- Runs early, so that other modules' tests need no package phase. -->
            <phase>process-classes</phase>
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
