//! Criterion "wrong input": addresses, ports and messages that cannot be used.

use std::net::{Ipv4Addr, TcpListener, ToSocketAddrs};
use std::time::Duration;

use tokio::time::timeout;

use super::check;
use super::methods::{Call, METHODS, answering, user};
use super::network::{Network, free_address};
use crate::{Code, Response, Server, Status, UserServiceClient, UserServiceServer};

/// The error with which a server refuses to start. A name may be looked up on another thread, which takes real time.
async fn refusal(serve: impl Future<Output = Result<(), Status>>) -> Option<Status> {
    timeout(Duration::from_secs(5), serve).await.ok()?.err()
}

fn code<T>(result: &Result<T, Status>) -> Option<Code> {
    result.as_ref().err().map(Status::code)
}

#[tokio::test]
async fn addresses_that_are_none_are_refused() {
    for endpoint in [
        "",
        "127.0.0.1:50051",
        "localhost:50051",
        "http://",
        "no address",
    ] {
        let client = UserServiceClient::connect(endpoint).await;
        check(
            code(&client) == Some(Code::InvalidArgument),
            &format!("`connect({endpoint:?})`"),
            &client.map(|_| "a client"),
            "`InvalidArgument`, because an endpoint must have a scheme and a host (1.8)",
        );
    }
    for address in [
        "",
        "127.0.0.1",
        "127.0.0.1:port",
        "127.0.0.1:",
        "127.0.0.1:65536",
    ] {
        let server = Server::builder().add_service(UserServiceServer::new());
        let served = refusal(server.serve(address)).await;
        check(
            served
                .as_ref()
                .is_some_and(|status| status.code() == Code::InvalidArgument),
            &format!("the error of `serve({address:?})`"),
            &served,
            "`InvalidArgument`, because an address must have a host and a valid port (1.8)",
        );
    }
    let server = Server::builder().add_service(UserServiceServer::new());
    // Whether the name resolves depends on the machine.
    let served = timeout(Duration::from_millis(50), server.serve("localhost:0")).await;
    check(
        !matches!(&served, Ok(served) if code(served) == Some(Code::InvalidArgument))
            || "localhost:0".to_socket_addrs().is_err(),
        "`serve(\"localhost:0\")`",
        &served,
        "anything but `InvalidArgument`, because this address has a host and a port (1.8)",
    );
    for endpoint in [
        free_address().replace("127.0.0.1", "http://localhost"),
        format!("http://{}/", free_address()),
    ] {
        let code = code(&UserServiceClient::connect(&endpoint).await);
        check(
            code != Some(Code::InvalidArgument),
            &format!("`connect({endpoint:?})`"),
            &code,
            "a client (1.8)",
        );
    }
}

#[tokio::test]
async fn a_taken_port_is_unavailable() {
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let address = taken.local_addr().expect("an address").to_string();
    let server = Server::builder().add_service(UserServiceServer::new());
    let served = refusal(server.serve(&address)).await;
    check(
        served
            .as_ref()
            .is_some_and(|status| status.code() == Code::Unavailable),
        "the error of `serve` on a port that is taken",
        &served,
        "`Unavailable`, because the address is valid and the port may become free later (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_message_over_the_limit_is_out_of_range() {
    let network = Network::default();
    let _server = network.serve(answering(async |call: Call| {
        let name = "x".repeat(if call.text == "large" { 4 << 20 } else { 1 });
        Ok(Response::new(user(&name)))
    }));
    let client = network.client();
    for method in METHODS {
        let too_long = "x".repeat(4 << 20);
        let answer = Call::new(method, &too_long).make(&client).await;
        check(
            matches!(&answer, Err(status) if status.code() == Code::OutOfRange),
            &format!("{method:?} with a text of 4 MiB, which makes the message larger than 4 MiB"),
            &answer,
            "`OutOfRange`, because a message may not be larger than 4 MiB (1.8)",
        );
        let code = code(&Call::new(method, "large").make(&client).await);
        check(
            code == Some(Code::OutOfRange),
            &format!("the error of {method:?} with an answer of over 4 MiB"),
            &code,
            "`OutOfRange` (1.8)",
        );
        let answer = Call::new(method, "next").make(&client).await;
        check(
            answer.is_ok(),
            &format!("{method:?} after a message that was too long"),
            &answer,
            "an answer, because a message that is too large must not end the connection (1.8)",
        );
    }
}
