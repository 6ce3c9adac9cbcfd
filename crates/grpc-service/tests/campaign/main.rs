//! The fault campaign: clients call servers that restart or crash, over connections that stall and
//! break.

mod calls;
mod fleet;

use std::time::Duration;

use grpc_service::proto::taskservice::task_service_client::TaskServiceClient;
use grpc_service::{GrpcServerBuilder, GrpcServerConfig, TaskStore};
use hyper_util::rt::{TokioExecutor, TokioIo};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::runtime::Builder;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::body::Body;
use tonic::{Code, Request};

use calls::{Caller, Kind};
use fleet::Fleet;

#[test]
fn the_servers_and_their_client_survive_their_faults() {
    // A server takes a port, although it serves connections in memory.
    let runtime = |is_paused| {
        let mut builder = Builder::new_current_thread();
        builder.enable_all().start_paused(is_paused).build()
    };
    Campaign::new(include_str!("../../README.md"))
        .scenario("a release", 40, |faults| {
            runtime(true).unwrap().block_on(release(faults))
        })
        .scenario("deadlines on the real clock", 5, |faults| {
            runtime(false).unwrap().block_on(burst(faults))
        })
        .run();
}

/// Two callers share a client, while each server is told to stop once, and is started again.
async fn release(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let fleet = Fleet::start(faults, &mut random);
    let caller = Caller::new(&fleet, &mut random);
    let work = async |name: &str, mut random: Random| {
        for number in 0..3 {
            sleep(ms(random.below(700) as u64)).await;
            let name = format!("{name}{number}");
            let call = caller.call(&name, Kind::draw(&mut random));
            match faults.at(format_args!("call {name}"), &[Fault::Cancellation]) {
                Some(mut fault) => {
                    let patience = fault.duration(ms(1), ms(2_000));
                    timeout(patience, call).await.unwrap_or(Ok(false))?
                }
                None => call.await?,
            };
        }
        Ok::<(), String>(())
    };
    let random_a = Random::from_seed(random.next());
    let random_b = Random::from_seed(random.next());
    tokio::try_join!(work("a", random_a), work("b", random_b))?;

    // Once all stalls and restarts are over, a call must succeed.
    faults.stop();
    sleep(Duration::from_secs(120)).await;
    if !caller.call("last", Kind::Create(0)).await? {
        return Err("a call failed after all faults, expected a task (1.9)".into());
    }
    sleep(ms(1_000)).await;
    caller.check_metrics()?;
    if let Some(violation) = lock(&fleet.log).violation.take() {
        return Err(violation);
    }
    caller.check_stores().await
}

/// Many calls hang until their deadline. A paused clock would hide that two timers start at
/// different moments. The connection is bare HTTP/2, which has no timer of its own.
async fn burst(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let config = GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_string(),
        ..GrpcServerConfig::default()
    };
    let server = GrpcServerBuilder::new(config).add_service(TaskStore::new());
    let server = server.build().await.unwrap();

    let (ours, theirs) = tokio::io::duplex(1 << 16);
    let (listener, incoming) = fleet::listen();
    listener.send(Ok(theirs)).unwrap();
    tokio::spawn(server.serve_with_incoming(incoming, fleet::after(None)));
    let handshake = hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(ours));
    let (sender, connection) = handshake.await.unwrap();
    tokio::spawn(connection);
    let connection =
        tower::service_fn(move |request: http::Request<Body>| sender.clone().send_request(request));
    let client = TaskServiceClient::with_origin(connection, "http://server".parse().unwrap());

    let mut calls = JoinSet::new();
    for number in 0..=random.below(40) {
        let mut client = client.clone();
        let deadline = ms(1 + random.below(20) as u64);
        let fault = faults.at(format_args!("call {number}"), &[Fault::Delay]);
        let delay = fault.map_or(ms(0), |mut fault| fault.duration(ms(1), ms(10)));
        calls.spawn(async move {
            sleep(delay).await;
            let mut request = Request::new(tokio_stream::pending());
            request.set_timeout(deadline);
            match timeout(Duration::from_secs(60), client.import_tasks(request)).await {
                Ok(Err(status)) if status.code() == Code::DeadlineExceeded => Ok(()),
                other => Err(format!(
                    "an endless import with a deadline of {deadline:?}: got {other:?}, expected \
                     DeadlineExceeded (1.6)"
                )),
            }
        });
    }
    calls.join_all().await.into_iter().collect()
}
