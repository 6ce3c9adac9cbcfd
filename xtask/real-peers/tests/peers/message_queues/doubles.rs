//! The brokers of the hidden tests answer as the real ones do.

pub mod nats;
pub mod rabbitmq;
pub mod redis;

use libtest_mimic::Failed;
use mock_brokers::{MockBroker, Rabbit, Redis, lacking_commands};

pub async fn lacking_commands_are_named() -> Result<(), Failed> {
    let redis = MockBroker::<Redis>::start();
    let rabbit = MockBroker::<Rabbit>::start();
    let mut connection = redis::connect(&redis.url()).await?;
    ::redis::cmd("PING").exec_async(&mut connection).await?;
    assert_eq!(lacking_commands(), [""; 0], "after a known command");

    let script = ::redis::cmd("eval")
        .arg("return 1")
        .arg(0)
        .exec_async(&mut connection)
        .await;
    let connection = lapin::Connection::connect(&rabbit.url(), Default::default()).await?;
    let to = "amq.topic".into();
    let from = "amq.direct".into();
    let channel = connection.create_channel().await?;
    let bound = channel
        .exchange_bind(
            to,
            from,
            "key".into(),
            Default::default(),
            Default::default(),
        )
        .await;

    for (error, name) in [
        (format!("{script:?}"), "EVAL"),
        (format!("{bound:?}"), "exchange_bind"),
    ] {
        assert!(
            error.contains(&format!("server lacks `{name}`")),
            "expected an error that names {name}, got {error}"
        );
    }
    assert_eq!(lacking_commands(), ["EVAL", "exchange_bind"]);
    let elsewhere = std::thread::spawn(lacking_commands).join().unwrap();
    assert_eq!(elsewhere, [""; 0], "on the thread of another test");
    Ok(())
}
