//! Criterion "calls": messages travel over a connection, in the bytes that the `.proto` file
//! defines.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use testbed::strategy::edge;
use tokio::sync::Barrier;
use tokio::time::{sleep, timeout};

use super::check;
use super::methods::{Call, METHODS, Method, answering, instant_service, user};
use super::network::{Network, call_with_bytes, field, free_address};
use crate::{
    Code, CreateUserRequest, GetUserRequest, Request, Response, Server, Status, User,
    UserServiceClient,
};

/// A field number that the `.proto` file does not define, as a newer peer might send it.
const UNKNOWN_FIELD: u8 = 9;

#[tokio::test(start_paused = true)]
async fn the_service_at_the_server_answers() {
    let network = Network::default();
    both_methods_reach_the_added_service(&network).await;
    unusual_texts_arrive_unchanged(&network).await;
    earlier_calls_do_not_affect_later_ones(&network).await;
}

async fn both_methods_reach_the_added_service(network: &Network) {
    let _server = network.serve(answering(async |call: Call| {
        let name = format!("{:?} {}", call.method, call.text);
        Ok(Response::new(user(&name)))
    }));
    let client = network.client();

    for method in METHODS {
        let response = Call::new(method, "Ada").make(&client).await;
        let name = response.map(|response| response.into_inner().name);
        let expected = format!("{method:?} Ada");
        check(
            name.as_ref().ok() == Some(&expected),
            &format!("{method:?} with `Ada`, at a service that answers with a user `{expected}`"),
            &name,
            "that user, because the service that was given to `add_service` must answer the \
             call (1.3)",
        );
    }
}

async fn unusual_texts_arrive_unchanged(network: &Network) {
    let _server = network.serve(answering(async |call: Call| {
        Ok(Response::new(User {
            id: call.email.clone(),
            name: call.text,
            email: call.email,
        }))
    }));
    let client = network.client();

    // This text needs several frames. The limit of a message's size has a test of its own.
    let large = "x".repeat(100_000);
    for text in edge::TEXTS.into_iter().chain([large.as_str()]) {
        for method in METHODS {
            let mut call = Call::new(method, text);
            if method == Method::CreateUser {
                call.email = text.to_owned();
            }
            let expected = User {
                id: call.email.clone(),
                name: text.to_owned(),
                email: call.email.clone(),
            };
            let got = call.make(&client).await.map(Response::into_inner);
            if got.as_ref().ok() != Some(&expected) {
                panic!(
                    "{method:?} with the {} bytes `{text:.20}`, at a service that echoes them: got \
                     {:.200}, expected each field as it was sent (1.3)",
                    text.len(),
                    format!("{got:?}")
                );
            }
        }
    }
}

/// Catches a client that caches answers, or leaks a resource when a call is refused or dropped.
async fn earlier_calls_do_not_affect_later_ones(network: &Network) {
    // The service names each user after the number of answers that it has given before.
    let answers = Arc::new(AtomicUsize::new(0));
    let _server = network.serve(answering(move |call: Call| {
        let answers = answers.clone();
        async move {
            match call.text.as_str() {
                "refuse" => Err(Status::new(Code::Internal, "refused")),
                "hang" => std::future::pending().await,
                _ => {
                    let number = answers.fetch_add(1, Ordering::Relaxed);
                    Ok(Response::new(user(&number.to_string())))
                }
            }
        }
    }));
    let client = network.client();

    for round in 0..140 {
        let call = |text| {
            timeout(
                Duration::from_secs(1),
                Call::new(METHODS[round % 2], text).make(&client),
            )
        };
        let _ = call("refuse").await;
        let _ = call("hang").await;
        let got = call("7").await;
        check(
            matches!(&got, Ok(Ok(got)) if got.get_ref().name == round.to_string()),
            &format!(
                "a call after {round} identical calls, and as many calls that were refused or \
                 dropped"
            ),
            &got,
            &format!("the service's new answer, the user `{round}` (1.3)"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_client_sends_the_bytes_of_the_proto_file() {
    let network = Network::default();
    let ada = [
        field(1, "7"),
        field(2, "Ada"),
        field(3, "a@b.c"),
        field(UNKNOWN_FIELD, "new"),
    ]
    .concat();
    network.serve_bytes(move |path, request| {
        let expected = match path.as_str() {
            "/users.Users/GetUser" => field(1, "7"),
            "/users.Users/CreateUser" => [field(1, "Ada"), field(2, "a@b.c")].concat(),
            _ => panic!("the client called {path}, which is not in the `.proto` file"),
        };
        let sent = request.into_inner();
        let answer = if sent == expected {
            Ok(tonic::Response::new(field(1, &ada)))
        } else {
            let wrong = format!("{path} with {sent:?}, expected {expected:?}");
            Err(tonic::Status::invalid_argument(wrong))
        };
        async { answer }
    });

    let client = network.client();
    let request = GetUserRequest {
        user_id: "7".into(),
    };
    let fetched = client.get_user(Request::new(request)).await;
    let fetched = fetched.map(|response| response.into_inner().user);
    let request = CreateUserRequest {
        name: "Ada".into(),
        email: "a@b.c".into(),
    };
    let created = client.create_user(Request::new(request)).await;
    let created = created.map(|response| Some(response.into_inner().user));

    let expected = User {
        id: "7".into(),
        name: "Ada".into(),
        email: "a@b.c".into(),
    };
    for (action, result) in [("get_user", fetched), ("create_user", created)] {
        check(
            matches!(&result, Ok(Some(user)) if *user == expected),
            &format!(
                "`{action}` at another implementation of the server, which answers with user \
                 7, Ada, a@b.c"
            ),
            &result,
            "user 7, Ada, a@b.c, because the client must use the field numbers of \
             `proto/users.proto` (1.3)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_server_answers_with_the_bytes_of_the_proto_file() {
    let network = Network::default();
    let _server = network.serve(answering(async |call: Call| {
        Ok(Response::new(User {
            id: "7".to_owned(),
            name: call.text,
            email: call.email,
        }))
    }));

    let ada = [
        field(1, "Ada"),
        field(UNKNOWN_FIELD, "new"),
        field(2, "a@b.c"),
    ]
    .concat();
    let calls = [
        ("CreateUser", ada, ["7", "Ada", "a@b.c"]),
        ("GetUser", field(1, "12"), ["7", "12", ""]),
    ];
    for (method, request, [id, name, email]) in calls {
        let answer = call_with_bytes(network.channel(), method, tonic::Request::new(request));
        let answer = answer.await.map(tonic::Response::into_inner);
        let shown = match &answer {
            Ok(bytes) => format!("b\"{}\"", bytes.escape_ascii()),
            Err(status) => status.to_string(),
        };

        // proto3 does not send an empty string.
        let mut user = [field(1, id), field(2, name)].concat();
        if !email.is_empty() {
            user.extend(field(3, email));
        }
        check(
            answer.as_ref().ok() == Some(&field(1, &user)),
            &format!(
                "the bytes that another implementation of the client gets in answer to {method}, \
                 from a service that returns user {id}, {name}, {email:?}"
            ),
            &format_args!("{shown}"),
            &format!(
                "b\"{}\", because each field must be sent under its number in the `.proto` \
                 file (1.3)",
                field(1, &user).escape_ascii()
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn calls_of_one_client_run_at_the_same_time() {
    const CALLS: usize = 150;

    let network = Network::default();
    let barrier = Arc::new(Barrier::new(CALLS));
    let _server = network.serve(answering(move |_| {
        let barrier = barrier.clone();
        async move {
            barrier.wait().await;
            Ok(Response::new(user("Ada")))
        }
    }));
    let client = Arc::new(network.client());

    for method in METHODS {
        let mut calls = tokio::task::JoinSet::new();
        for _ in 0..CALLS {
            let client = client.clone();
            calls.spawn(async move { Call::new(method, "1").make(&client).await.is_ok() });
        }
        let done = timeout(Duration::from_secs(10), calls.join_all())
            .await
            .unwrap_or_default();
        let answers = done.into_iter().filter(|is_ok| *is_ok).count();
        check(
            answers == CALLS,
            &format!(
                "the number of answers to {CALLS} calls of {method:?}, which wait for each other \
                 at the server"
            ),
            &answers,
            &format!("{CALLS}, because calls over one client must run at the same time (1.3)"),
        );
    }
}

#[tokio::test]
async fn a_server_on_a_tcp_port_answers() {
    let address = free_address();
    let server = Server::builder().add_service(instant_service());
    let serving = tokio::spawn({
        let address = address.clone();
        async move { server.serve(&address).await }
    });

    let mut answer = None;
    // The server may need a moment until it listens.
    for _ in 0..200 {
        if let Ok(client) = UserServiceClient::connect(&format!("http://{address}")).await {
            let call = Call::new(Method::GetUser, "1").make(&client);
            answer = Some(call.await.map(|response| response.into_inner().name));
        }
        if matches!(answer, Some(Ok(_))) || serving.is_finished() {
            break;
        }
        sleep(Duration::from_millis(10)).await;
    }

    let mut action = format!(
        "a call to {address} after `serve(\"{address}\")`, at a service that answers with `Ada`"
    );
    if answer.is_none() {
        action = testbed::in_setup(format!("`connect`, for {action}"));
    }
    check(
        matches!(&answer, Some(Ok(name)) if name == "Ada"),
        &action,
        &answer,
        "that user, because the server must listen on the port and the client must connect to \
         it (1.3)",
    );
    serving.abort();
}
