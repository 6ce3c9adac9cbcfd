//! A client and a server with a TCP connection on this machine.

use std::net::TcpListener;
use std::time::Duration;

use tokio::time::{sleep, timeout};
use tonic::transport::Channel;

use crate::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, Request,
    Response, Server, Status, UserService, UserServiceClient, UserServiceServer,
};

/// How long a test waits for something that should happen at once.
const MAX_WAIT: Duration = Duration::from_secs(5);

/// Returns a local address whose port is free at the moment.
fn free_address() -> String {
    let free = TcpListener::bind("127.0.0.1:0").unwrap();
    free.local_addr().unwrap().to_string()
}

/// Starts a server with `service`, and returns a client that has reached it.
async fn client_of(service: impl UserService) -> UserServiceClient {
    let address = free_address();
    let client = UserServiceClient::connect(&format!("http://{address}")).await;
    let client = client.expect("`connect` should return a client even if no server runs yet");
    let server = Server::builder().add_service(service);
    tokio::spawn(async move { server.serve(&address).await });
    assert!(
        sees_server(&client, ServerState::Up).await,
        "calls should reach the server once `serve` runs"
    );
    client
}

#[derive(PartialEq)]
enum ServerState {
    Up,
    Down,
}

/// Makes one call, with an empty id, to find out whether the server is up.
async fn probe(client: &UserServiceClient) -> ServerState {
    match get(client, "").await {
        Err(status) if status.code() == Code::Unavailable => ServerState::Down,
        _ => ServerState::Up,
    }
}

/// Returns whether the client soon finds its server in the `expected` state.
async fn sees_server(client: &UserServiceClient, expected: ServerState) -> bool {
    let seen = timeout(MAX_WAIT, async {
        while probe(client).await != expected {
            sleep(Duration::from_millis(5)).await;
        }
    });
    seen.await.is_ok()
}

async fn get(client: &UserServiceClient, id: &str) -> Result<Response<GetUserResponse>, Status> {
    let message = GetUserRequest { user_id: id.into() };
    timeout(MAX_WAIT, client.get_user(Request::new(message)))
        .await
        .expect("`get_user` should return")
}

/// Section 1.3.
#[test_kit::test]
async fn a_user_is_created_and_fetched_over_a_connection() {
    let client = client_of(UserServiceServer::new()).await;
    let message = CreateUserRequest {
        name: "Ada".into(),
        email: "ada@example.org".into(),
    };
    let created = client
        .create_user(Request::new(message))
        .await
        .expect("creating a user over the connection should succeed");
    let created = created.into_inner().user;

    let found = get(&client, &created.id)
        .await
        .expect("`get_user` should find the created user over the connection")
        .into_inner()
        .user;
    assert_eq!(
        found,
        Some(created),
        "each field of the user should arrive as it was sent"
    );
}

/// Section 1.4.
#[test_kit::test]
async fn the_caller_learns_why_a_call_failed() {
    let client = client_of(UserServiceServer::new()).await;
    let refused = get(&client, "none")
        .await
        .expect_err("a call that the service refuses should be an error at the caller");
    assert_eq!(
        refused.code(),
        Code::NotFound,
        "the caller should get the code that the service returned"
    );
}

/// Section 1.7.
#[test_kit::test]
async fn without_a_server_a_call_is_unavailable() {
    let client = UserServiceClient::connect(&format!("http://{}", free_address())).await;
    let client = client.expect("`connect` should return a client even if no server runs");
    let failed = get(&client, "1")
        .await
        .expect_err("the call should fail: no server listens");
    assert_eq!(
        failed.code(),
        Code::Unavailable,
        "a call should be `Unavailable` if no server listens"
    );
}

/// A service whose `get_user` takes a minute, except for the empty id that `probe` sends.
struct Slow;

impl UserService for Slow {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        if !req.get_ref().user_id.is_empty() {
            sleep(Duration::from_secs(60)).await;
        }
        Err(Status::not_found("User not found"))
    }

    async fn create_user(
        &self,
        _req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        Err(Status::internal("not part of this test"))
    }
}

/// Section 1.6.
#[test_kit::test]
async fn a_call_ends_at_its_deadline() {
    let client = client_of(Slow).await;
    let mut request = Request::new(GetUserRequest {
        user_id: "1".into(),
    });
    request.set_timeout(Duration::from_millis(100));
    let failed = timeout(MAX_WAIT, client.get_user(request))
        .await
        .expect("a call with a deadline of 100 ms should end")
        .expect_err("the call should fail: the service takes longer than the deadline");
    assert_eq!(
        failed.code(),
        Code::DeadlineExceeded,
        "a call past its deadline should be `DeadlineExceeded`, although tonic reports `Cancelled`"
    );
}

/// Section 1.6. This channel never gets a connection, and never reports an error either.
#[test_kit::test(start_paused = true)]
async fn the_deadline_includes_the_time_to_connect() {
    let (channel, _endpoints) = Channel::balance_channel::<u8>(1);
    let client = UserServiceClient::with_channel(channel);
    let mut request = Request::new(GetUserRequest::default());
    request.set_timeout(Duration::from_millis(100));
    let answer = timeout(MAX_WAIT, client.get_user(request))
        .await
        .expect("the call should end after 100 ms, even while it waits for a connection");
    assert_eq!(
        answer.err().map(|status| status.code()),
        Some(Code::DeadlineExceeded),
        "a call that gets no connection in time should be `DeadlineExceeded`"
    );
}

/// Section 1.7.
#[test_kit::test]
async fn the_same_client_works_after_a_restart() {
    let address = free_address();
    let client = UserServiceClient::connect(&format!("http://{address}")).await;
    let client = client.expect("`connect` should return a client even if no server runs yet");
    for start in ["first", "second"] {
        let address = address.clone();
        let server = Server::builder().add_service(UserServiceServer::new());
        let server = tokio::spawn(async move { server.serve(&address).await });
        assert!(
            sees_server(&client, ServerState::Up).await,
            "the client should reach the server after its {start} start"
        );

        server.abort();
        assert!(
            sees_server(&client, ServerState::Down).await,
            "calls should be `Unavailable` once the future of `serve` is dropped"
        );
    }
}

/// Section 1.8.
#[test_kit::test]
async fn a_mistyped_endpoint_is_refused_at_once() {
    let client = UserServiceClient::connect(&free_address()).await;
    assert_eq!(
        client.err().map(|status| status.code()),
        Some(Code::InvalidArgument),
        "an endpoint without `http://` should be `InvalidArgument`"
    );
}

/// A service that returns the `request-id` of `get_user`, and has no room for new users.
struct Full;

impl UserService for Full {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        let mut response = Response::new(GetUserResponse::default());
        if !req.get_ref().user_id.is_empty() {
            let id = req.metadata().get("request-id").map_or("missing", |id| id);
            response.metadata_mut().insert("request-id", id);
        }
        Ok(response)
    }

    async fn create_user(
        &self,
        _req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        Err(Status::new(Code::ResourceExhausted, "no room"))
    }
}

/// Section 1.4.
#[test_kit::test]
async fn a_refusal_keeps_its_code_and_its_text() {
    let client = client_of(Full).await;
    let call = client.create_user(Request::new(CreateUserRequest::default()));
    let refused = timeout(MAX_WAIT, call)
        .await
        .expect("the call should return")
        .expect_err("the call should fail, because the service refuses every new user");
    assert_eq!(
        (refused.code(), refused.message()),
        (Code::ResourceExhausted, "no room"),
        "the caller should get the status of the service that was given to `add_service`"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn a_request_id_travels_there_and_back() {
    let client = client_of(Full).await;
    let mut request = Request::new(GetUserRequest {
        user_id: "1".into(),
    });
    request.metadata_mut().insert("request-id", "42");
    let response = timeout(MAX_WAIT, client.get_user(request))
        .await
        .expect("the call should return")
        .expect("the call should succeed, because the service answers every `get_user`");
    assert_eq!(
        response.metadata().get("request-id").map(String::as_str),
        Some("42"),
        "the request's metadata should reach the service, and the response's metadata should reach \
         the caller"
    );
}
