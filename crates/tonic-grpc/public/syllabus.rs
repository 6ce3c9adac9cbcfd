//! The scenarios of the syllabus.

use std::net::TcpListener;

use crate::{
    Code, CreateUserRequest, GetUserRequest, Request, Status, UserService, UserServiceClient,
    UserServiceServer,
};

/// Section 1.9, no hint.
#[test_kit::test]
async fn a_created_user_can_be_fetched() {
    let server = UserServiceServer::new();
    let request = Request::new(CreateUserRequest {
        name: "Alice".into(),
        email: "a@b.com".into(),
    });
    let created = server
        .create_user(request)
        .await
        .expect("creating a user with a name should succeed")
        .into_inner()
        .user;
    assert_eq!(
        created.name, "Alice",
        "the created user should have the name of the request"
    );

    let request = Request::new(GetUserRequest {
        user_id: created.id.clone(),
    });
    let found = server
        .get_user(request)
        .await
        .expect("`get_user` should find the user that was created")
        .into_inner()
        .user;
    assert_eq!(
        found,
        Some(created),
        "`get_user` should return the user as it was created"
    );
}

/// Section 1.9, no hint.
#[test_kit::test]
async fn an_unknown_user_is_not_found() {
    let server = UserServiceServer::new();
    let request = Request::new(GetUserRequest {
        user_id: "none".into(),
    });
    let refused = server
        .get_user(request)
        .await
        .expect_err("`get_user` should fail for an unknown id");
    assert_eq!(
        refused.code(),
        Code::NotFound,
        "an unknown id should be `NotFound`"
    );
    assert_eq!(
        refused.message(),
        "User not found",
        "the status of an unknown id should have the text that the handout prescribes"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_status_has_a_code_and_a_message() {
    let statuses = [Status::not_found("x"), Status::invalid_argument("y")];
    assert_eq!(
        statuses
            .each_ref()
            .map(|status| (status.code(), status.message())),
        [(Code::NotFound, "x"), (Code::InvalidArgument, "y")],
        "a status should have the code of its constructor, and keep its text"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_request_keeps_its_metadata() {
    let user_id = "1".to_owned();
    let mut request = Request::new(GetUserRequest { user_id });
    request.metadata_mut().insert("auth", "Bearer token");
    assert_eq!(
        request.metadata().get("auth").map(String::as_str),
        Some("Bearer token"),
        "`metadata` should show what was inserted through `metadata_mut`"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
async fn a_client_is_made_before_its_server_answers() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", silent.local_addr().unwrap());
    let refusal = UserServiceClient::connect(&endpoint).await.err();
    assert!(
        refusal.is_none(),
        "`connect` should return a client without waiting for a server; got {refusal:?}"
    );
}
