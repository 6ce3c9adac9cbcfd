//! Criterion "statuses": the reason why a call failed, at both ends of the connection.

use super::methods::{Call, METHODS, Method, answering};
use super::network::{Network, call_with_bytes};
use super::{check, check_eq};
use crate::{Code, Status};

/// The codes of gRPC, each at its number.
const CODES: [Code; 17] = [
    Code::Ok,
    Code::Cancelled,
    Code::Unknown,
    Code::InvalidArgument,
    Code::DeadlineExceeded,
    Code::NotFound,
    Code::AlreadyExists,
    Code::PermissionDenied,
    Code::ResourceExhausted,
    Code::FailedPrecondition,
    Code::Aborted,
    Code::OutOfRange,
    Code::Unimplemented,
    Code::Internal,
    Code::Unavailable,
    Code::DataLoss,
    Code::Unauthenticated,
];

/// More than ASCII, and what is special in headers.
const MESSAGE: &str = "Größe 100% überschritten: 値 \"7\"\n";

#[test]
fn a_status_has_the_code_that_its_constructor_names() {
    for (number, code) in CODES.into_iter().enumerate() {
        check_eq(
            &format!("`Code::{code:?} as usize`"),
            code as usize,
            number,
            "Each `Code` must have the number that the gRPC protocol gives it, from 0 for `Ok` to 16 for `Unauthenticated`. (1.4)",
        );
    }
    let statuses = [
        (Status::new(Code::Aborted, "why"), Code::Aborted),
        (Status::not_found("why"), Code::NotFound),
        (Status::invalid_argument("why"), Code::InvalidArgument),
        (Status::internal("why"), Code::Internal),
        (Status::already_exists("why"), Code::AlreadyExists),
        (Status::unauthenticated("why"), Code::Unauthenticated),
    ];
    for (status, code) in statuses {
        let got = (status.code(), status.message());
        check_eq(
            "the code and the message of a new status",
            got,
            (code, "why"),
            "A `Status` must keep the code and the message with which it was created. A constructor that is \
             named after a code must set that code. (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_call_is_an_error_at_the_caller() {
    for (action, result, _) in refusals().await {
        check(
            result.is_some(),
            &action,
            &"an answer",
            "an error, because the service has refused the call (1.4)",
        );
    }
}

/// For each code with each text: what was done, the caller's error, and the service's.
async fn refusals() -> Vec<(String, Option<Status>, (Code, String))> {
    let mut refusals = Vec::new();
    for code in CODES.into_iter().skip(1) {
        let network = Network::default();
        let _server = network.serve(answering(move |call: Call| async move {
            Err(Status::new(code, &call.text[1..]))
        }));
        let client = network.client();
        for text in [
            "",
            " a%20b ",
            "transport error: connection timeout",
            "Timeout expired",
            &"値".repeat(1_000),
        ] {
            for method in METHODS {
                let error = Call::new(method, &format!("-{text}"))
                    .make(&client)
                    .await
                    .err();
                refusals.push((
                    format!(
                        "{method:?}, refused with {code:?} and the {} bytes `{text:.40}`",
                        text.len()
                    ),
                    error,
                    (code, text.to_owned()),
                ));
            }
        }
    }
    refusals
}

#[tokio::test(start_paused = true)]
async fn the_server_sends_the_status_of_the_service() {
    let network = Network::default();
    let _server = network.serve(answering(async |call: Call| {
        let number: usize = call.text.parse().expect("the number of a code");
        Err(Status::new(CODES[number], MESSAGE))
    }));
    for (number, code) in (0_u8..).zip(CODES).skip(1) {
        for method in METHODS {
            let request = super::network::field(1, number.to_string());
            let method = format!("{method:?}");
            let request = tonic::Request::new(request);
            let answer = call_with_bytes(network.channel(), &method, request).await;
            let sent = answer.map_err(|status| (status.code() as u8, status.message().to_owned()));
            check(
                matches!(&sent, Err(got) if *got == (number, MESSAGE.to_owned())),
                &format!("what the server sends when `{method}` returns {code:?} and {MESSAGE:?}"),
                &sent,
                &format!("status {number} with that message (1.4)"),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_client_returns_the_status_of_the_server() {
    // `Cancelled` has a test among the deadlines.
    for (number, code) in (0..).zip(CODES).skip(2) {
        let network = Network::default();
        network.serve_bytes(move |_, _| async move {
            Err(tonic::Status::new(tonic::Code::from_i32(number), MESSAGE))
        });
        let client = network.client();
        for method in METHODS {
            let result = Call::new(method, "1").make(&client).await;
            let status = result.map_err(|status| (status.code(), status.message().to_owned()));
            check(
                matches!(&status, Err(got) if *got == (code, MESSAGE.to_owned())),
                &format!(
                    "{method:?} at a server that answers with status {number} and {MESSAGE:?}"
                ),
                &status,
                &format!("{code:?} with that message (1.4)"),
            );
        }
    }
    for (action, error, expected) in refusals().await {
        let got = error.map(|status| (status.code(), status.message().to_owned()));
        check(
            got == Some(expected),
            &action,
            &got,
            "the code and the text that the service returned (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_answer_without_a_user_is_an_internal_error() {
    let network = Network::default();
    network.serve_bytes(|_, _| async { Ok(tonic::Response::new(Vec::new())) });
    let created = Call::new(Method::CreateUser, "Ada")
        .make(&network.client())
        .await;
    check(
        matches!(&created, Err(status) if status.code() == Code::Internal),
        "`create_user` at a server that answers with an empty message",
        &created,
        "`Internal`, because a `CreateUserResponse` must have a user, and the server sent none (1.4)",
    );
    let request = crate::Request::new(crate::GetUserRequest {
        user_id: "1".into(),
    });
    let found = network.client().get_user(request).await;
    check(
        matches!(&found, Ok(found) if found.get_ref().user.is_none()),
        "`get_user` at a server that answers with an empty message",
        &found,
        "a response without a user, as it was sent (1.3)",
    );
}
