package io.mainstay.transactions.topic.state;

import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.TableMachine;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.api.MessageTopics;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.command.TableReply.Done;
import io.mainstay.transactions.command.TableReply.NotFound;
import io.mainstay.transactions.command.TableReply.Rejected;
import io.mainstay.transactions.topic.command.MessageTopicCommand;
import io.mainstay.transactions.topic.command.MessageTopicCommand.Delete;
import io.mainstay.transactions.topic.command.MessageTopicCommand.Subscribe;
import io.mainstay.transactions.topic.command.MessageTopicCommand.Unsubscribe;

import java.util.ArrayList;
import java.util.List;

/// Stores all message topics and their subscribers. Hosted in the first data raft group.
public final class MessageTopicMachine
        extends TableMachine<MessageTopic, MessageTopicCommand, TableReply> {

    public MessageTopicMachine() {
        super(MachineId.MESSAGE_TOPICS, MessageTopicCommand.CODEC, MessageTopic.CODEC);
    }

    @Override
    public Applied<TableReply> apply(long offset, long timeMs, MessageTopicCommand command) {
        return Applied.of(
                switch (command) {
                    case Subscribe(String topic, Subscriber subscriber) ->
                            subscribe(topic, subscriber);
                    case Unsubscribe(String topic, String address) -> unsubscribe(topic, address);
                    case Delete(String topic) -> remove(topic) ? new Done() : new NotFound();
                });
    }

    private TableReply subscribe(String name, Subscriber subscriber) {
        MessageTopic topic = find(name);
        if (topic == null) {
            if (size() == MessageTopics.MAX_TOPICS) {
                return new Rejected(
                        false,
                        "Cannot create the topic: the limit of %d topics is reached"
                                .formatted(size()));
            }
            put(new MessageTopic(name, 1, List.of(subscriber)));
            return new Done();
        }
        List<Subscriber> all = new ArrayList<>(topic.subscribers());
        int index = findSubscriber(all, subscriber.address());
        if (index >= 0) {
            all.set(index, subscriber);
        } else if (all.size() < MessageTopics.MAX_SUBSCRIBERS) {
            all.add(subscriber);
        } else {
            return new Rejected(
                    false,
                    "Cannot subscribe to topic %s: the limit of %d subscribers is reached"
                            .formatted(QualifiedName.nameOf(name), all.size()));
        }
        put(new MessageTopic(name, topic.version() + 1, all));
        return new Done();
    }

    private TableReply unsubscribe(String name, String address) {
        MessageTopic topic = find(name);
        int index = topic == null ? -1 : findSubscriber(topic.subscribers(), address);
        if (topic == null || index < 0) {
            return new NotFound();
        }
        List<Subscriber> remaining = new ArrayList<>(topic.subscribers());
        remaining.remove(index);
        put(new MessageTopic(name, topic.version() + 1, remaining));
        return new Done();
    }

    private static int findSubscriber(List<Subscriber> all, String address) {
        return all.stream().map(Subscriber::address).toList().indexOf(address);
    }

    @Override
    protected String nameOf(MessageTopic topic) {
        return topic.name();
    }
}
