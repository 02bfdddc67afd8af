package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the pods of a rendered chart from the container image, as a kubelet does.
///
/// @param secrets the Secrets that exist beside the chart
record PodRunner(
        MachineNetwork network,
        BuiltPackages.Image image,
        Map<String, Map<String, String>> secrets) {

    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    /// Starts a pod at a new address, with the volume of its ordinal.
    TestMachine start(RenderedChart chart, int ordinal) throws IOException {
        String name = chart.statefulSet().getMetadata().getName() + "-" + ordinal;
        TestMachine pod = network.add(image.root(), ".*", dnsNames(chart, name));
        long user = chart.pod().getSpec().getSecurityContext().getRunAsUser();
        Map<String, Path> volumes = new HashMap<>();
        for (HasMetadata claim : chart.statefulSet().getSpec().getVolumeClaimTemplates()) {
            String volume = claim.getMetadata().getName();
            // A provisioned file system belongs to root, and is writable through fsGroup.
            Path files = network.volume(volume + "-" + name, 0);
            Files.createDirectories(files.resolve("lost+found"));
            Files.setAttribute(
                    files,
                    "unix:gid",
                    chart.pod().getSpec().getSecurityContext().getFsGroup().intValue());
            volumes.put(volume, Files.setAttribute(files, "unix:mode", 02775));
        }
        for (Volume volume : chart.pod().getSpec().getVolumes()) {
            Path files =
                    network.volume(
                            volume.getName() + "-" + pod.address(),
                            volume.getEmptyDir() == null ? 0 : user);
            for (Map.Entry<String, String> file : content(chart, volume).entrySet()) {
                Files.writeString(files.resolve(file.getKey()), file.getValue());
            }
            volumes.put(volume.getName(), files);
        }
        for (VolumeMount mount : chart.container().getVolumeMounts()) {
            pod.mount(volumes.get(mount.getName()), mount.getMountPath());
        }
        assertThat(chart.container().getCommand()).isEmpty();
        assertThat(chart.container().getArgs()).isEmpty();
        assertThat(chart.pod().getSpec().getEnableServiceLinks()).isFalse();
        pod.startContainer(user, environment(chart, name, "zone-" + ordinal % 3), image.command());
        return pod;
    }

    private static String[] dnsNames(RenderedChart chart, String pod) {
        String local = pod + "." + chart.statefulSet().getSpec().getServiceName();
        Stream<String> external =
                chart.all(Service.class).stream()
                        .filter(
                                service ->
                                        service.getSpec()
                                                .getSelector()
                                                .equals(
                                                        Map.of(
                                                                "statefulset.kubernetes.io/pod-name",
                                                                pod)))
                        .map(
                                service ->
                                        service.getMetadata()
                                                .getAnnotations()
                                                .get("external-dns.alpha.kubernetes.io/hostname"));
        return Stream.concat(Stream.of(pod, local, local + ".infra.svc.cluster.local"), external)
                .toArray(String[]::new);
    }

    private Map<String, String> content(RenderedChart chart, Volume volume) {
        if (volume.getConfigMap() != null) {
            return configMap(chart, volume.getConfigMap().getName());
        }
        return volume.getSecret() == null
                ? Map.of()
                : secrets.get(volume.getSecret().getSecretName());
    }

    private static Map<String, String> configMap(RenderedChart chart, String name) {
        ConfigMap map = chart.all(ConfigMap.class).getFirst();
        assertThat(map.getMetadata().getName()).isEqualTo(name);
        return map.getData();
    }

    private List<String> environment(RenderedChart chart, String name, String zone) {
        Map<String, String> fields =
                Map.of(
                        "metadata.name",
                        name,
                        "metadata.labels['topology.kubernetes.io/zone']",
                        zone);
        Map<String, String> values = new LinkedHashMap<>();
        for (EnvVar variable : chart.container().getEnv()) {
            EnvVarSource source = variable.getValueFrom();
            String value;
            if (source == null) {
                value =
                        REFERENCE
                                .matcher(variable.getValue())
                                .replaceAll(
                                        reference ->
                                                Matcher.quoteReplacement(
                                                        values.get(reference.group(1))));
            } else if (source.getFieldRef() != null) {
                value = fields.get(source.getFieldRef().getFieldPath());
            } else if (source.getSecretKeyRef() != null) {
                value =
                        secrets.get(source.getSecretKeyRef().getName())
                                .get(source.getSecretKeyRef().getKey());
            } else {
                value =
                        configMap(chart, source.getConfigMapKeyRef().getName())
                                .get(source.getConfigMapKeyRef().getKey());
            }
            assertThat(value).as(variable.getName()).isNotNull();
            values.put(variable.getName(), value);
        }
        return Stream.concat(
                        image.environment().stream(),
                        values.entrySet().stream().map(Object::toString))
                .toList();
    }

    /// Returns a command that succeeds if all probes of the pod do. A kubelet does not verify certificates.
    static String probes(RenderedChart chart, TestMachine pod) {
        Container container = chart.container();
        return Stream.of(
                        container.getStartupProbe(),
                        container.getReadinessProbe(),
                        container.getLivenessProbe())
                .map(Probe::getHttpGet)
                .map(
                        get ->
                                "curl -fsSk '%s://%s:%d%s'"
                                        .formatted(
                                                get.getScheme(),
                                                pod.address(),
                                                chart.port(get.getPort().getStrVal()),
                                                get.getPath()))
                .collect(Collectors.joining(" && "));
    }
}
