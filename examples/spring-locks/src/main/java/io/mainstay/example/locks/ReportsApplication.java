package io.mainstay.example.locks;

import io.mainstay.spring.FencedLock;
import io.mainstay.spring.MainstayLockRegistry;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Several instances write reports under a lock, and elect one of them as leader. Each prints one
/// line per event:
///
/// ```
/// leads                this instance became the leader
/// follows              this instance lost leadership
/// wrote <token>        it wrote a report under the lock, with this fencing token
/// clash <token>        another instance wrote at the same time, which the lock must prevent
/// ```
@SpringBootApplication
public class ReportsApplication {

    private static final long WORK_MS = 10;

    public static void main(String[] args) {
        SpringApplication.run(ReportsApplication.class, args);
    }

    @Bean
    Candidate candidate(@Value("${reports.name}") String name) {
        return new DefaultCandidate(name, "reports") {
            @Override
            public void onGranted(Context context) {
                super.onGranted(context);
                System.out.println("leads " + name);
            }

            @Override
            public void onRevoked(Context context) {
                super.onRevoked(context);
                System.out.println("follows " + name);
            }
        };
    }

    /// @param page the report file, which exists only while an instance is writing
    @Bean
    ApplicationRunner reports(MainstayLockRegistry locks, @Value("${reports.page}") Path page) {
        return arguments -> {
            System.out.println("ready");
            FencedLock lock = locks.obtain("report");
            while (true) {
                lock.lockInterruptibly();
                try {
                    System.out.println((writes(page) ? "wrote " : "clash ") + lock.token());
                } finally {
                    lock.unlock();
                }
                Thread.sleep(WORK_MS);
            }
        };
    }

    private static boolean writes(Path page) throws IOException, InterruptedException {
        try {
            Files.createFile(page);
            Thread.sleep(WORK_MS);
            return true;
        } catch (FileAlreadyExistsException clash) {
            return false;
        } finally {
            Files.deleteIfExists(page);
        }
    }
}
