package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.TransactionClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

import java.lang.annotation.Annotation;
import java.util.function.Supplier;

import javax.sql.DataSource;

/// Enables [Saga], [Compensate] and [Idempotent] in applications that have a database.
@AutoConfiguration
@ConditionalOnClass({DataSourceUtils.class, PlatformTransactionManager.class})
@EnableConfigurationProperties(MainstayTransactionsProperties.class)
@Import(MainstayTransactionsAutoConfiguration.AutoProxyRegistrar.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public class MainstayTransactionsAutoConfiguration {

    /// Enables auto-proxying, so that the advisors apply even if nothing else in the application
    /// needs proxies.
    static final class AutoProxyRegistrar implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(
                AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
            AopConfigUtils.forceAutoProxyCreatorToUseClassProxying(registry);
        }
    }

    @Bean
    @ConditionalOnMissingBean
    static TransactionClient mainstayTransactionClient(Environment environment) {
        // Avoid the properties bean: injecting it would create it before other beans can customize
        // it.
        return TransactionClient.to(
                        environment.getProperty(
                                "mainstay.transactions.node", "http://localhost:36789"))
                .named(environment.getProperty("spring.application.name", ""));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SagaStepRegistry mainstaySagaSteps(ConfigurableListableBeanFactory beans) {
        return new SagaStepRegistry(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SagaAdvice mainstaySagaAdvice(
            ObjectProvider<TransactionClient> client,
            ObjectProvider<DataSource> database,
            ObjectProvider<PlatformTransactionManager> manager,
            SagaStepRegistry steps,
            Environment environment) {
        return new SagaAdvice(
                client::getObject,
                lazyBarrierRunner(database, manager),
                steps,
                new SpringJsonCodec(),
                address(environment) + CompensationHandler.PATH);
    }

    private static String address(Environment environment) {
        String address = environment.getProperty("mainstay.transactions.address", "");
        return address.isEmpty()
                ? "lb://" + environment.getProperty("spring.application.name", "application")
                : address;
    }

    private static Supplier<TransactionalBarrierRunner> lazyBarrierRunner(
            ObjectProvider<DataSource> database,
            ObjectProvider<PlatformTransactionManager> manager) {
        return new LazyBarrierRunner(database, manager);
    }

    /// Creates the runner on first use, because an advisor must not trigger early creation of the
    /// data source.
    private static final class LazyBarrierRunner implements Supplier<TransactionalBarrierRunner> {
        private final ObjectProvider<DataSource> database;
        private final ObjectProvider<PlatformTransactionManager> manager;
        private volatile @Nullable TransactionalBarrierRunner runner;

        LazyBarrierRunner(
                ObjectProvider<DataSource> database,
                ObjectProvider<PlatformTransactionManager> manager) {
            this.database = database;
            this.manager = manager;
        }

        @Override
        public TransactionalBarrierRunner get() {
            TransactionalBarrierRunner current = runner;
            if (current == null) {
                current = new TransactionalBarrierRunner(database.getObject(), manager.getObject());
                runner = current;
            }
            return current;
        }
    }

    private static Advisor advisor(
            Class<? extends Annotation> annotation, int order, MethodInterceptor advice) {
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(
                        new AnnotationMatchingPointcut(null, annotation, true), advice);
        advisor.setOrder(order);
        return advisor;
    }

    /// Ordered outside database transactions, so that the last commit has completed before the node
    /// is notified.
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor mainstaySagaAdvisor(SagaAdvice advice) {
        return advisor(Saga.class, Ordered.HIGHEST_PRECEDENCE + 1_000, advice::aroundSaga);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor mainstayStepAdvisor(SagaAdvice advice) {
        return advisor(Compensate.class, Ordered.HIGHEST_PRECEDENCE + 1_001, advice::aroundStep);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor mainstayIdempotentAdvisor(
            ObjectProvider<DataSource> database,
            ObjectProvider<PlatformTransactionManager> manager) {
        IdempotentAdvice advice = new IdempotentAdvice(lazyBarrierRunner(database, manager));
        return advisor(Idempotent.class, Ordered.HIGHEST_PRECEDENCE + 1_002, advice::call);
    }

    /// Creates the barrier table and deletes its expired rows.
    @Bean
    InitializingBean mainstayBarrierTable(
            ObjectProvider<DataSource> database, MainstayTransactionsProperties properties) {
        return () -> {
            DataSource source = database.getIfAvailable();
            if (source != null && properties.isCreateTables()) {
                Barrier.createTable(source);
                Barrier.forget(source, properties.getKeep());
            }
        };
    }

    /// Periodically reconciles this application's barrier table with the node's transaction log.
    @Bean(destroyMethod = "close")
    DiscrepancyReporter mainstayReports(
            ObjectProvider<TransactionClient> client,
            ObjectProvider<DataSource> database,
            MainstayTransactionsProperties properties,
            Environment environment) {
        return new DiscrepancyReporter(
                client, database, address(environment), properties.getReportEvery());
    }

    /// The endpoint that the node calls to compensate steps.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(RouterFunction.class)
    static class CompensationEndpointConfiguration {

        @Bean
        RouterFunction<ServerResponse> mainstayCompensations(
                SagaStepRegistry steps,
                ConfigurableListableBeanFactory beans,
                ObjectProvider<TransactionClient> client,
                ObjectProvider<DataSource> database,
                ObjectProvider<PlatformTransactionManager> manager) {
            CompensationHandler handler =
                    new CompensationHandler(
                            steps,
                            beans,
                            client::getObject,
                            lazyBarrierRunner(database, manager),
                            new SpringJsonCodec());
            return RouterFunctions.route()
                    .POST(CompensationHandler.PATH + "{step}", handler::handle)
                    .build();
        }
    }
}
