package io.mainstay.registry.api;

import java.util.regex.Pattern;

/// Reads the cluster and the weight of an instance as Nacos presents them.
public final class NacosAttributes {

    public static final String CLUSTER_LABEL = "cluster";

    /// The registered weight, if the registry's scale cannot hold it exactly.
    public static final String WEIGHT = "nacos.weight";

    public static final double WEIGHT_SCALE = 100;

    private static final Pattern DECIMAL = Pattern.compile("\\d{1,5}\\.\\d{1,20}(E-\\d{1,3})?");

    private NacosAttributes() {}

    public static String clusterOf(RegisteredInstance instance) {
        return instance.labels().getOrDefault(CLUSTER_LABEL, "DEFAULT");
    }

    /// Converts to the registry's scale. A positive weight stays positive.
    public static int scaleWeight(double weight) {
        return weight == 0 ? 0 : Math.clamp(Math.round(weight * WEIGHT_SCALE), 1, 10_000);
    }

    /// The admin API can set any attribute, so the exact weight counts only if it fits the scaled one.
    public static double weightOf(RegisteredInstance instance) {
        String exact =
                instance.attributes()
                        .get(
                                instance.isWeightOverridden()
                                        ? InstanceOverrides.EXACT_WEIGHT_ATTRIBUTE
                                        : WEIGHT);
        return exact != null
                        && DECIMAL.matcher(exact).matches()
                        && scaleWeight(Double.parseDouble(exact)) == instance.weight()
                ? Double.parseDouble(exact)
                : instance.weight() / WEIGHT_SCALE;
    }
}
