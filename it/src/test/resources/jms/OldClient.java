package jms;

import javax.jms.InvalidDestinationException;
import javax.jms.Session;
import javax.jms.TextMessage;
import org.apache.activemq.ActiveMQConnectionFactory;

/// Runs from source on a client of ActiveMQ 5. Prints its results after `=> `.
public class OldClient {
    public static void main(String[] arguments) throws Exception {
        var connection = new ActiveMQConnectionFactory(arguments[0]).createConnection();
        connection.setClientID("old");
        connection.start();
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
        var topic = session.createTopic("old.news");
        var subscriber = session.createDurableSubscriber(topic, "news", "n > 1", false);
        for (int n = 1; n <= 2; n++) {
            TextMessage message = session.createTextMessage("text " + n);
            message.setIntProperty("n", n);
            session.createProducer(topic).send(message);
        }
        session.commit();
        System.out.println("=> " + ((TextMessage) subscriber.receive()).getText());
        session.rollback();
        System.out.println("=> redelivered " + subscriber.receive().getJMSRedelivered());
        session.commit();
        try {
            session.unsubscribe("missing");
        } catch (InvalidDestinationException expected) {
            System.out.println("=> " + expected.getClass().getName());
        }
        connection.close();
    }
}
