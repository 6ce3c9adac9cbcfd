//! Runs the script `rabbitmq.txt`, including a crash, on the mock and on the real server.

use std::collections::HashMap;
use std::time::Duration;

use futures_util::StreamExt;
use lapin::message::Delivery;
use lapin::options::*;
use lapin::types::{FieldTable, ShortString};
use lapin::{
    BasicProperties, Channel, Confirmation, Connection, Consumer, ErrorKind, ExchangeKind,
};
use libtest_mimic::Failed;
use mock_brokers::{MockBroker, Rabbit, lacking_commands};
use real_peers::brokers::Broker;
use tokio::time::{Instant, sleep, timeout};

use crate::transcript::{Transcript, steps};

/// How long to wait for an effect that RabbitMQ does not confirm.
const TIMEOUT: Duration = Duration::from_secs(20);

pub async fn compare() -> Result<(), Failed> {
    let double = MockBroker::<Rabbit>::start();
    let mut real = Broker::rabbitmq()?;
    let crash_double = || {
        double.crash();
        double.restart();
    };
    let transcript = run(&double.url(), crash_double).await?;
    assert_eq!(lacking_commands(), [""; 0], "methods that the double lacks");
    let url = real.url();
    let crash_real = || real.kill_and_restart().expect("the broker starts again");
    transcript.compare_with(run(&url, crash_real).await?)
}

async fn run(url: &str, mut crash: impl FnMut()) -> lapin::Result<Transcript> {
    let mut transcript = Transcript::default();
    let mut client = Client::connect(url).await?;
    for step in steps(include_str!("rabbitmq.txt")) {
        if step == "crash" {
            crash();
            client = Client::connect(url).await?;
            continue;
        }
        let words: Vec<&str> = step.split(' ').map(|word| word.trim_matches('"')).collect();
        let answer = match client.call(&words).await {
            Ok(answer) => answer,
            Err(error) => {
                client.channel = client.connection.create_channel().await?;
                match error.kind() {
                    ErrorKind::ProtocolError(refusal) => format!("error {}", refusal.get_id()),
                    other => format!("{other:?}"),
                }
            }
        };
        transcript.record(step, answer);
    }
    Ok(transcript)
}

struct Client {
    connection: Connection,
    channel: Channel,
    consumers: HashMap<String, Consumer>,
}

impl Client {
    async fn connect(url: &str) -> lapin::Result<Self> {
        let connection = Connection::connect(url, Default::default()).await?;
        Ok(Self {
            channel: connection.create_channel().await?,
            connection,
            consumers: HashMap::new(),
        })
    }

    /// Runs one step of the script, and returns its answer for the transcript.
    async fn call(&mut self, words: &[&str]) -> lapin::Result<String> {
        let channel = &self.channel;
        let name = |index: usize| ShortString::from(words[index]);
        let number = |index: usize| words[index].parse::<u64>().expect("a number");
        let has = |flag| words.contains(&flag);
        let multiple = has("multiple");
        let requeue = has("requeue");
        let durable = !has("transient");

        match words[0] {
            "declare" => {
                let options = QueueDeclareOptions {
                    passive: has("passive"),
                    durable,
                    exclusive: has("exclusive"),
                    auto_delete: has("auto_delete"),
                    nowait: has("nowait"),
                };
                let queue = channel
                    .queue_declare(name(1), options, FieldTable::default())
                    .await?;
                // Omit the random suffix of a generated name.
                return Ok(queue.name().as_str().split('-').take(1).collect());
            }
            "exchange" => {
                let options = ExchangeDeclareOptions {
                    passive: has("passive"),
                    durable,
                    ..Default::default()
                };
                let kind = ExchangeKind::Custom(words[2].into());
                channel
                    .exchange_declare(name(1), kind, options, FieldTable::default())
                    .await?;
            }
            "delete_exchange" => {
                let options = ExchangeDeleteOptions {
                    if_unused: has("if_unused"),
                    nowait: false,
                };
                channel.exchange_delete(name(1), options).await?;
            }
            "bind" => {
                channel
                    .queue_bind(
                        name(1),
                        name(2),
                        name(3),
                        Default::default(),
                        FieldTable::default(),
                    )
                    .await?
            }
            "unbind" => {
                channel
                    .queue_unbind(name(1), name(2), name(3), FieldTable::default())
                    .await?
            }
            "purge" => {
                let purged = channel.queue_purge(name(1), Default::default()).await?;
                return Ok(purged.to_string());
            }
            "delete" => {
                let options = QueueDeleteOptions {
                    if_unused: has("if_unused"),
                    if_empty: has("if_empty"),
                    nowait: false,
                };
                return Ok(channel.queue_delete(name(1), options).await?.to_string());
            }
            "publish" => return self.publish(name(1), name(2), words[3], durable).await,
            "get" => {
                let options = BasicGetOptions {
                    no_ack: has("no_ack"),
                };
                return Ok(match channel.basic_get(name(1), options).await? {
                    Some(message) => format!("{}, {} left", show(&message), message.message_count),
                    None => "empty".to_owned(),
                });
            }
            "consume" => {
                let options = BasicConsumeOptions {
                    no_ack: has("no_ack"),
                    exclusive: has("exclusive"),
                    ..Default::default()
                };
                let consumer = channel
                    .basic_consume(name(1), name(2), options, FieldTable::default())
                    .await?;
                self.consumers.insert(words[2].to_owned(), consumer);
            }
            "next" => {
                let consumer = self.consumers.get_mut(words[1]).expect("a consumer");
                let next = timeout(TIMEOUT, consumer.next())
                    .await
                    .expect("a delivery, or the end");
                return Ok(match next {
                    Some(delivery) => show(&delivery?),
                    None => "end".to_owned(),
                });
            }
            "cancel" => channel.basic_cancel(name(1), Default::default()).await?,
            "qos" => {
                channel
                    .basic_qos(number(1) as u16, Default::default())
                    .await?
            }
            "ack" => {
                channel
                    .basic_ack(number(1), BasicAckOptions { multiple })
                    .await?
            }
            "nack" => {
                channel
                    .basic_nack(number(1), BasicNackOptions { multiple, requeue })
                    .await?
            }
            "reject" => {
                channel
                    .basic_reject(number(1), BasicRejectOptions { requeue })
                    .await?
            }
            "recover" => {
                channel
                    .basic_recover(BasicRecoverOptions { requeue })
                    .await?
            }
            "confirm" => channel.confirm_select(Default::default()).await?,
            "tx" => channel.tx_select().await?,
            "commit" => channel.tx_commit().await?,
            "rollback" => channel.tx_rollback().await?,
            "reopen" => {
                channel.close(200, "".into()).await?;
                self.channel = self.connection.create_channel().await?;
            }
            "closes" => {
                wait_until(words, async || Ok(!channel.status().connected())).await?;
                self.channel = self.connection.create_channel().await?;
            }
            "holds" => {
                let passive = QueueDeclareOptions::default().passive();
                wait_until(words, async || {
                    let queue = channel
                        .queue_declare(name(1), passive, FieldTable::default())
                        .await?;
                    let messages = u64::from(queue.message_count());
                    let consumers = u64::from(queue.consumer_count());
                    Ok(messages == number(2) && consumers == number(3))
                })
                .await?;
            }
            other => panic!("unknown step `{other}`"),
        }
        Ok("ok".to_owned())
    }

    async fn publish(
        &self,
        exchange: ShortString,
        key: ShortString,
        body: &str,
        persistent: bool,
    ) -> lapin::Result<String> {
        let options = BasicPublishOptions {
            mandatory: true,
            immediate: false,
        };
        let delivery_mode = if persistent { 2 } else { 1 };
        let properties = BasicProperties::default().with_delivery_mode(delivery_mode);
        let sent = self
            .channel
            .basic_publish(exchange, key, options, body.as_bytes(), properties);
        Ok(match sent.await?.await? {
            Confirmation::Ack(Some(returned)) => format!("returned with {}", returned.reply_code),
            other => format!("{other:?}"),
        })
    }
}

async fn wait_until(
    step: &[&str],
    holds: impl AsyncFn() -> lapin::Result<bool>,
) -> lapin::Result<()> {
    let started = Instant::now();
    while !holds().await? {
        assert!(
            started.elapsed() < TIMEOUT,
            "expected within {TIMEOUT:?}: {step:?}"
        );
        sleep(Duration::from_millis(5)).await;
    }
    Ok(())
}

fn show(delivery: &Delivery) -> String {
    let body = String::from_utf8_lossy(&delivery.data);
    let Delivery {
        delivery_tag,
        exchange,
        routing_key,
        redelivered,
        ..
    } = delivery;
    format!(
        "{body} from '{exchange}' with '{routing_key}', tag {delivery_tag}, \
         redelivered: {redelivered}"
    )
}
