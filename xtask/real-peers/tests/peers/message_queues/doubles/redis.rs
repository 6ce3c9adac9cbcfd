//! Runs the script `redis.txt` on the mock and on the real server.

use libtest_mimic::Failed;
use mock_brokers::{MockBroker, Redis, lacking_commands};
use real_peers::brokers::Broker;
use redis::aio::MultiplexedConnection;
use redis::{AsyncConnectionConfig, Client, RedisResult, Value};

use crate::transcript::{Transcript, steps};

/// The fields of `XINFO` that the double has, and that do not depend on the time.
const INFO_FIELDS: &[&str] = &[
    "name",
    "length",
    "last-generated-id",
    "entries-added",
    "groups",
    "first-entry",
    "last-entry",
    "consumers",
    "pending",
    "last-delivered-id",
    "lag",
];

pub async fn compare() -> Result<(), Failed> {
    let double = MockBroker::<Redis>::start();
    let real = Broker::redis()?;
    let transcript = run(&double.url()).await?;
    assert_eq!(
        lacking_commands(),
        [""; 0],
        "commands that the double lacks"
    );
    transcript.compare_with(run(&real.url()).await?)
}

pub async fn connect(url: &str) -> RedisResult<MultiplexedConnection> {
    let config = AsyncConnectionConfig::new()
        .set_connection_timeout(None)
        .set_response_timeout(None);
    Client::open(url)?
        .get_multiplexed_async_connection_with_config(&config)
        .await
}

async fn run(url: &str) -> RedisResult<Transcript> {
    let mut first = connect(url).await?;
    let mut second = connect(url).await?;
    let mut transcript = Transcript::default();
    for step in steps(include_str!("redis.txt")) {
        let (left, right) = step.split_once('&').unwrap_or((step, ""));
        let (left, right) = tokio::try_join!(send(&mut first, left), send(&mut second, right))?;
        transcript.record(step, left + &right);
    }
    Ok(transcript)
}

async fn send(connection: &mut MultiplexedConnection, line: &str) -> RedisResult<String> {
    let mut words = line.split_whitespace().filter(|&word| word != "?");
    let Some(name) = words.next() else {
        return Ok(String::new());
    };
    let mut command = redis::cmd(name);
    let reply = connection
        .send_packed_command(command.arg(words.collect::<Vec<_>>()))
        .await?;
    let mut text = show(&reply);
    if line.ends_with('?') {
        text.retain(|letter| !letter.is_ascii_digit());
    }
    Ok(text)
}

/// Formats a reply for comparison, omitting idle times and reducing errors to their codes.
fn show(reply: &Value) -> String {
    match reply {
        Value::BulkString(bytes) => format!("'{}'", String::from_utf8_lossy(bytes)),
        Value::ServerError(error) => error.code().to_owned(),
        Value::Array(items) => match &items[..] {
            // This is a pending entry, whose third item is its idle time.
            [id, other, Value::Int(_), count @ Value::Int(_)]
                if matches!(id, Value::BulkString(_)) =>
            {
                show_list([id, other, count])
            }
            [first, ..] if is_info_field(first) => {
                let fields = items.chunks(2).filter(|field| is_info_field(&field[0]));
                show_list(fields.flatten())
            }
            _ => show_list(items),
        },
        other => format!("{other:?}"),
    }
}

fn show_list<'a>(items: impl IntoIterator<Item = &'a Value>) -> String {
    let items: Vec<String> = items.into_iter().map(show).collect();
    format!("[{}]", items.join(" "))
}

fn is_info_field(name: &Value) -> bool {
    let Value::BulkString(name) = name else {
        return false;
    };
    INFO_FIELDS.iter().any(|field| field.as_bytes() == name)
}
