//! Criterion "statuses": the reason why a call failed, at both ends of the connection.

use super::methods::{Call, METHODS, Method, answering};
use super::network::{Network, call_with_bytes};
use super::{check, check_eq};
use crate::{Code, GetUserRequest, Request, Status};

/// All gRPC codes, indexed by their numbers.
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

/// A text with characters that must be escaped in a header.
const MESSAGE: &str = "Größe 100% überschritten: 値 \"7\"\n";

#[test]
fn a_status_has_the_code_that_its_constructor_names() {
    for (number, code) in CODES.into_iter().enumerate() {
        check_eq(
            &format!("`Code::{code:?} as usize`"),
            code as usize,
            number,
            "Each `Code` must have the number that the gRPC protocol gives it, from 0 for `Ok` to \
             16 for `Unauthenticated`. (1.4)",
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
            "A `Status` must keep the code and the message with which it was created. A \
             constructor that is named after a code must set that code. (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_call_is_an_error_at_the_caller() {
    for refusal in make_refused_calls().await {
        check(
            refusal.received.is_some(),
            &refusal.action,
            &"an answer",
            "an error, because the service has refused the call (1.4)",
        );
    }
}

struct Refusal {
    /// Describes the call in a failure message.
    action: String,
    /// The code and text that the service returned.
    sent: (Code, String),
    /// The code and text that the caller got, or `None` if the call succeeded.
    received: Option<(Code, String)>,
}

/// Has the submission's server refuse its client's calls, with every error code and various texts.
async fn make_refused_calls() -> Vec<Refusal> {
    let mut refusals = Vec::new();
    for code in CODES.into_iter().skip(1) {
        let network = Network::default();
        // The request carries the text for the status, after a `-` that keeps it from being empty.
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
                refusals.push(Refusal {
                    action: format!(
                        "{method:?}, refused with {code:?} and the {} bytes `{text:.40}`",
                        text.len()
                    ),
                    sent: (code, text.to_owned()),
                    received: error.map(|status| (status.code(), status.message().to_owned())),
                });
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

    for refusal in make_refused_calls().await {
        check(
            refusal.received == Some(refusal.sent),
            &refusal.action,
            &refusal.received,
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
        "`Internal`, because a `CreateUserResponse` must have a user, and the server sent \
         none (1.4)",
    );

    let request = Request::new(GetUserRequest {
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
