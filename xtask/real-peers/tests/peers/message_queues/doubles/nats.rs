//! Compares the mock NATS with the real one on subjects, queue groups, limits and requests.

use async_nats::{Client, ConnectOptions, HeaderMap, Subscriber};
use futures_util::{FutureExt, StreamExt};
use libtest_mimic::Failed;
use mock_brokers::{MockBroker, Nats};
use real_peers::brokers::Broker;

use crate::transcript::Transcript;

pub async fn compare() -> Result<(), Failed> {
    let double = MockBroker::<Nats>::start();
    let real = Broker::nats()?;
    let transcript = run(&double.url()).await?;
    transcript.compare_with(run(&real.url()).await?)
}

/// Sends a request that has no responders. Once its answer arrives, so has everything that the
/// server sent earlier.
async fn round_trip(client: &Client) -> String {
    let answer = client.request("unused", "".into()).await;
    format!("{:?}", answer.map(drop).map_err(|error| error.kind()))
}

/// Returns the messages that have arrived, followed by "end" if the subscription has ended.
fn arrived(subscriber: &mut Subscriber) -> Vec<String> {
    let mut lines = Vec::new();
    while let Some(next) = subscriber.next().now_or_never() {
        let Some(message) = next else {
            lines.push("end".to_owned());
            break;
        };
        let subject = message.subject;
        let payload = message.payload;
        lines.push(format!(
            "{subject} {payload:?} {:?} {:?} {:?}",
            message.reply, message.headers, message.status
        ));
    }
    lines
}

async fn run(url: &str) -> Result<Transcript, Failed> {
    let options = || ConnectOptions::new().request_timeout(None);
    let client = options().connect(url).await?;
    let muted = options().no_echo().connect(url).await?;

    // Create one subscription of each kind.
    let mut subscribers = Vec::new();
    for pattern in ["a", "a.b", "a.*", "a.>", "*.b", "*.*.c", "reply"] {
        subscribers.push((pattern, client.subscribe(pattern).await?));
    }
    subscribers.push(("a.> with no_echo", muted.subscribe("a.>").await?));
    for (name, limit) in [("a.> for 2 messages", 2), ("a.> for 100 messages", 100)] {
        let mut limited = client.subscribe("a.>").await?;
        limited.unsubscribe_after(limit).await?;
        subscribers.push((name, limited));
    }
    let mut ended = client.subscribe("a.>").await?;
    ended.unsubscribe().await?;
    subscribers.push(("a.> after unsubscribe", ended));
    let mut members = Vec::new();
    for (pattern, group) in [("a.*", "one"), ("a.>", "one"), ("a.b", "two")] {
        members.push((group, client.queue_subscribe(pattern, group.into()).await?));
    }

    let mut transcript = Transcript::default();
    for client in [&client, &muted] {
        transcript.record("a request without responders", round_trip(client).await);
    }

    // Publish, and wait until everything has been delivered.
    for subject in ["a", "a.b", "a.c", "a.b.c", "b.b", "A.B"] {
        client.publish(subject, "two\r\nlines".into()).await?;
    }
    let mut headers = HeaderMap::new();
    headers.insert("name", "value");
    client
        .publish_with_headers("a.b", headers.clone(), "".into())
        .await?;
    client.publish_with_reply("a.b", "reply", "".into()).await?;
    client
        .publish_with_reply("unused", "reply", "".into())
        .await?;
    client
        .publish_with_headers("unused", headers.clone(), "".into())
        .await?;
    client
        .publish_with_reply_and_headers("unused", "reply", headers, "".into())
        .await?;
    round_trip(&client).await;
    muted
        .publish("a.b", "from the client with no_echo".into())
        .await?;
    round_trip(&muted).await;
    round_trip(&client).await;

    for (name, subscriber) in &mut subscribers {
        transcript.record(
            &format!("the messages of {name}"),
            arrived(subscriber).join(", "),
        );
    }
    for group in ["one", "two"] {
        let own = members.iter_mut().filter(|(name, _)| *name == group);
        let mut messages: Vec<_> = own.flat_map(|(_, member)| arrived(member)).collect();
        messages.sort();
        transcript.record(
            &format!("the messages of the group {group}"),
            messages.join(", "),
        );
    }

    let mut service = client.subscribe("service").await?;
    let respond = async {
        let request = service.next().await.expect("a request");
        client
            .publish(request.reply.expect("a reply subject"), request.payload)
            .await
    };
    let (answer, responded) = tokio::join!(client.request("service", "echo".into()), respond);
    responded?;
    transcript.record(
        "a request with a responder",
        format!("{:?}", answer?.payload),
    );
    transcript.record("max_payload", client.max_payload().to_string());
    Ok(transcript)
}
