//! Tests `tonic-grpc` against grpcurl, and against Google's Python gRPC as client and as server.

use std::net::TcpStream;
use std::process::Command;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use real_peers::{GRPC_FOR_PYTHON, Server, free_port, python_with_grpc, test};
use tokio::runtime::Runtime;
use tonic_grpc::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, MetadataMap,
    Request, Response, Status, User, UserService, UserServiceClient, UserServiceServer,
};

use crate::support::{expect_contains, output};

/// The folder that contains `users.proto`.
const PROTO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../crates/tonic-grpc/proto");
const SCRIPTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/peers/tonic_grpc");
/// The status message that both scripts send and expect.
const STATUS_MESSAGE: &str = "Größe 100% überschritten: 値";

/// All status codes except `Ok`, in numerical order.
const CODES: [Code; 16] = [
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

pub fn tests() -> Vec<Trial> {
    vec![
        test(
            "Google's client for Python calls the server",
            &[GRPC_FOR_PYTHON],
            python_calls_the_server,
        ),
        test(
            "the client calls Google's server for Python",
            &[GRPC_FOR_PYTHON],
            the_client_calls_python,
        ),
        test("grpcurl calls the server", &["grpcurl"], grpcurl_calls),
    ]
}

/// An in-memory user service, in which special ids request a status, a delay or the metadata.
struct Service(UserServiceServer);

impl UserService for Service {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        let id = req.get_ref().user_id.clone();
        if let Some(number) = id.strip_prefix("status ") {
            let number: usize = number.parse().expect("the number of a code");
            return Err(Status::new(CODES[number - 1], STATUS_MESSAGE));
        }
        match id.as_str() {
            "slow" => tokio::time::sleep(Duration::from_secs(60)).await,
            "metadata" => {
                let mut response = Response::new(GetUserResponse { user: None });
                copy_metadata(req.metadata(), response.metadata_mut());
                return Ok(response);
            }
            _ => {}
        }
        self.0.get_user(req).await
    }

    async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        self.0.create_user(req).await
    }
}

fn copy_metadata(from: &MetadataMap, to: &mut MetadataMap) {
    for tag in from.get_all("tag") {
        to.append("tag", tag);
    }
    to.insert_bin("trace-bin", from.get_bin("trace-bin").expect("bytes"));
}

/// Starts a server, and runs the command that `client` builds for its address. Returns whether the
/// command succeeded, and its output.
fn with_server(client: impl FnOnce(&str) -> Command) -> Result<(bool, String), Failed> {
    let runtime = Runtime::new()?;
    let address = format!("127.0.0.1:{}", free_port()?);
    let server = tonic_grpc::Server::builder().add_service(Service(UserServiceServer::new()));
    let serving = runtime.spawn({
        let address = address.clone();
        async move { server.serve(&address).await }
    });
    while TcpStream::connect(&address).is_err() && !serving.is_finished() {
        std::thread::sleep(Duration::from_millis(5));
    }
    output(&mut client(&address))
}

fn python(script: &str, address: &str) -> Command {
    let mut command = python_with_grpc();
    command
        .arg(format!("{SCRIPTS}/{script}"))
        .args([address, PROTO]);
    command
}

fn python_calls_the_server() -> Result<(), Failed> {
    let (succeeded, output) = with_server(|address| python("client.py", address))?;
    assert!(succeeded, "{output}");
    Ok(())
}

fn grpcurl_calls() -> Result<(), Failed> {
    let call = |method: &'static str, message: &'static str| {
        with_server(|address| {
            let mut command = Command::new("grpcurl");
            command.args(["-plaintext", "-import-path", PROTO, "-proto", "users.proto"]);
            command.args(["-d", message, address, method]);
            command
        })
    };
    let (_, created) = call(
        "users.Users/CreateUser",
        r#"{"name": "Ada", "email": "a@b.c"}"#,
    )?;
    expect_contains(&created, &[r#""name": "Ada""#, r#""id": "#])?;
    let (_, refused) = call("users.Users/GetUser", r#"{"user_id": "none"}"#)?;
    expect_contains(&refused, &["Code: NotFound", "Message: User not found"])
}

fn the_client_calls_python() -> Result<(), Failed> {
    let address = format!("127.0.0.1:{}", free_port()?);
    let answers = || TcpStream::connect(&address).is_ok();
    let runtime = Runtime::new()?;
    let client = runtime.block_on(UserServiceClient::connect(&format!("http://{address}")));
    let client = client.map_err(|status| format!("{status:?}"))?;
    let get = |id: &str| {
        let mut request = Request::new(GetUserRequest { user_id: id.into() });
        request.metadata_mut().append("tag", "one");
        request.metadata_mut().append("tag", "two");
        request
            .metadata_mut()
            .insert_bin("trace-bin", &[0, 255, 10, 44]);
        request.set_timeout(Duration::from_secs(if id == "slow" { 1 } else { 30 }));
        runtime.block_on(client.get_user(request))
    };
    let code = |id: &str| get(id).map_err(|status| status.code()).err();
    assert_eq!(code("1"), Some(Code::Unavailable), "before the server runs");

    let mut server = Server::start(|_| python("server.py", &address), answers)?;
    let message = CreateUserRequest {
        name: "Ada".into(),
        email: "a@b.c".into(),
    };
    let created = runtime.block_on(client.create_user(Request::new(message)));
    let ada = User {
        id: "1".into(),
        name: "Ada".into(),
        email: "a@b.c".into(),
    };
    let created = created.map_err(|status| format!("{status:?}"))?;
    assert_eq!(created.get_ref().user, ada);

    let found = get("1").map_err(|status| format!("{status:?}"))?;
    assert_eq!(found.get_ref().user, Some(ada));
    assert_eq!(found.metadata().get_all("tag"), ["one", "two"]);
    assert_eq!(
        found.metadata().get_bin("trace-bin"),
        Some(&vec![0, 255, 10, 44])
    );

    for (number, expected) in (1..).zip(CODES) {
        let status = get(&format!("status {number}")).expect_err("the server refuses the call");
        assert_eq!(
            (status.code(), status.message()),
            (expected, STATUS_MESSAGE)
        );
    }
    assert_eq!(
        code("slow"),
        Some(Code::DeadlineExceeded),
        "an answer after 2 s"
    );

    server.kill()?;
    assert_eq!(
        code("1"),
        Some(Code::Unavailable),
        "after the server was killed"
    );
    server.restart(answers)?;
    assert_eq!(code("1"), None, "after the server was started again");
    Ok(())
}
