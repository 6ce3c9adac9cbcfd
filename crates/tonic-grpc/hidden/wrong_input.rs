//! Criterion "wrong input": addresses, ports and messages that cannot be used.

use std::net::{Ipv4Addr, TcpListener, ToSocketAddrs};
use std::time::Duration;

use tokio::time::timeout;

use super::check;
use super::methods::{Call, METHODS, answering, error_code, user};
use super::network::{Network, free_address};
use crate::{Code, Response, Server, Status, UserServiceClient, UserServiceServer};

const MAX_MESSAGE_SIZE: usize = 4 << 20;

/// Returns the error with which a server refuses to start, if any. This needs the real clock,
/// because a name may be looked up on another thread.
async fn serve_error(address: &str) -> Option<Status> {
    let server = Server::builder().add_service(UserServiceServer::new());
    timeout(Duration::from_secs(5), server.serve(address))
        .await
        .ok()?
        .err()
}

#[tokio::test]
async fn addresses_that_are_none_are_refused() {
    connect_refuses_invalid_endpoints().await;
    serve_refuses_invalid_addresses().await;
    unusual_but_valid_addresses_are_accepted().await;
}

async fn connect_refuses_invalid_endpoints() {
    for endpoint in [
        "",
        "127.0.0.1:50051",
        "localhost:50051",
        "http://",
        "no address",
    ] {
        let client = UserServiceClient::connect(endpoint).await;
        check(
            error_code(&client) == Some(Code::InvalidArgument),
            &format!("`connect({endpoint:?})`"),
            &client.map(|_| "a client"),
            "`InvalidArgument`, because an endpoint must have a scheme and a host (1.8)",
        );
    }
}

async fn serve_refuses_invalid_addresses() {
    for address in [
        "",
        "127.0.0.1",
        "127.0.0.1:port",
        "127.0.0.1:",
        "127.0.0.1:65536",
    ] {
        let served = serve_error(address).await;
        check(
            served
                .as_ref()
                .is_some_and(|status| status.code() == Code::InvalidArgument),
            &format!("the error of `serve({address:?})`"),
            &served,
            "`InvalidArgument`, because an address must have a host and a valid port (1.8)",
        );
    }
}

async fn unusual_but_valid_addresses_are_accepted() {
    let server = Server::builder().add_service(UserServiceServer::new());
    // Whether the name resolves depends on the machine.
    let served = timeout(Duration::from_millis(50), server.serve("localhost:0")).await;
    check(
        !matches!(&served, Ok(served) if error_code(served) == Some(Code::InvalidArgument))
            || "localhost:0".to_socket_addrs().is_err(),
        "`serve(\"localhost:0\")`",
        &served,
        "anything but `InvalidArgument`, because this address has a host and a port (1.8)",
    );

    for endpoint in [
        free_address().replace("127.0.0.1", "http://localhost"),
        format!("http://{}/", free_address()),
    ] {
        let code = error_code(&UserServiceClient::connect(&endpoint).await);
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
    let served = serve_error(&address).await;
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
        let length = if call.text == "large" {
            MAX_MESSAGE_SIZE
        } else {
            1
        };
        Ok(Response::new(user(&"x".repeat(length))))
    }));
    let client = network.client();

    for method in METHODS {
        let too_long = "x".repeat(MAX_MESSAGE_SIZE);
        let answer = Call::new(method, &too_long).make(&client).await;
        check(
            matches!(&answer, Err(status) if status.code() == Code::OutOfRange),
            &format!("{method:?} with a text of 4 MiB, which makes the message larger than 4 MiB"),
            &answer,
            "`OutOfRange`, because a message may not be larger than 4 MiB (1.8)",
        );

        let code = error_code(&Call::new(method, "large").make(&client).await);
        check(
            code == Some(Code::OutOfRange),
            &format!("the error of {method:?} with an answer of over 4 MiB"),
            &code,
            "`OutOfRange` (1.8)",
        );

        let answer = Call::new(method, &too_long[100..]).make(&client).await;
        check(
            answer.is_ok(),
            &format!("{method:?} with just under 4 MiB, after a message that was too long"),
            &answer,
            "an answer, because the message fits, and the connection must keep working (1.8)",
        );
    }
}
