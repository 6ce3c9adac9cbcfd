//! `grpc-service` against other implementations of gRPC: `grpcurl`, and Python's grpcio on both
//! sides.

use std::assert_matches;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use grpc_service::proto::taskservice::GetTaskRequest;
use grpc_service::proto::taskservice::task_service_client::TaskServiceClient;
use grpc_service::{
    AuthError, AuthInterceptor, Claims, ClientError, GrpcClient, GrpcClientConfig,
    GrpcServerBuilder, GrpcServerConfig, LoadBalancingStrategy, RetryPolicy, TaskStore,
    TokenValidator,
};
use libtest_mimic::{Failed, Trial};
use real_peers::{GRPC_FOR_PYTHON, Server, free_port, python_with_grpc, test};
use tokio::runtime::Runtime;

use crate::support::{eventually, expect_contains, output};

pub fn tests() -> Vec<Trial> {
    vec![
        test("grpcurl finds and calls the service", &["grpcurl"], grpcurl),
        test("grpcio calls the server", &[GRPC_FOR_PYTHON], grpcio_calls),
        test(
            "the client calls servers of grpcio",
            &[GRPC_FOR_PYTHON],
            calls_grpcio,
        ),
    ]
}

struct OneToken;

impl TokenValidator for OneToken {
    fn validate(&self, token: &str) -> Result<Claims, AuthError> {
        if token != "secret" {
            return Err(AuthError::InvalidToken(token.to_owned()));
        }
        Ok(Claims {
            subject: "alice".to_owned(),
            roles: Vec::new(),
            expires_at: i64::MAX,
        })
    }
}

/// Serves until the runtime is dropped.
fn serve(runtime: &Runtime) -> Result<SocketAddr, Failed> {
    let config = GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_owned(),
        max_message_size: 100_000,
        ..GrpcServerConfig::default()
    };
    let builder = GrpcServerBuilder::new(config)
        .with_interceptor(AuthInterceptor::new(Arc::new(OneToken)))
        .add_service(TaskStore::new());
    let server = runtime.block_on(builder.build())?;
    let address = server.local_addr();
    runtime.spawn(server.serve());
    Ok(address)
}

fn grpcurl() -> Result<(), Failed> {
    let runtime = Runtime::new()?;
    let address = serve(&runtime)?.to_string();
    let call = |arguments: &[&str]| {
        let mut command = Command::new("grpcurl");
        command.args(["-plaintext", "-max-time", "20"]);
        output(command.args(arguments)).map(|(_, text)| text)
    };

    let services = call(&[&address, "list"])?;
    expect_contains(
        &services,
        &["taskservice.TaskService", "grpc.health.v1.Health"],
    )?;
    let health = call(&[&address, "grpc.health.v1.Health/Check"])?;
    expect_contains(&health, &["SERVING"])?;

    let create = [address.as_str(), "taskservice.TaskService/CreateTask"];
    let task = ["-d", r#"{"title": "sweep"}"#];
    expect_contains(
        &call(&[&task[..], &create].concat())?,
        &["Code: Unauthenticated"],
    )?;
    let token = ["-H", "authorization: Bearer secret"];
    let created = call(&[&token[..], &task, &create].concat())?;
    expect_contains(&created, &[r#""title": "sweep""#, r#""id": "#])
}

/// Runs `peer.py`.
fn peer(arguments: &[&str]) -> Command {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut command = python_with_grpc();
    command
        .arg(folder.join("tests/peers/grpc_service/peer.py"))
        .args(arguments)
        .env("PYTHONPATH", folder.join("../../crates/grpc-service/proto"))
        .env("PYTHONDONTWRITEBYTECODE", "1");
    command
}

fn grpcio_calls() -> Result<(), Failed> {
    let runtime = Runtime::new()?;
    let address = serve(&runtime)?.to_string();
    let (_, seen) = output(&mut peer(&["client", &address]))?;
    let wanted = "\
no token UNAUTHENTICATED
another service of gRPC UNAUTHENTICATED
created sweep
imported 100
listed 101
updated [1, 2]
watched 2 DEADLINE_EXCEEDED
too large OUT_OF_RANGE
afterwards OK
";
    expect_contains(&seen, &[wanted])
}

/// Checks that the client alternates between two servers, avoids one while it is down, and uses it
/// again after its restart.
fn calls_grpcio() -> Result<(), Failed> {
    let ports = [free_port()?, free_port()?];
    let answers = |port: u16| move || TcpStream::connect(("127.0.0.1", port)).is_ok();
    let start = |port: u16| {
        let command = move |_: &Path| peer(&["server", &port.to_string()]);
        Server::start(command, answers(port))
    };
    let mut servers = [start(ports[0])?, start(ports[1])?];

    let config = GrpcClientConfig {
        endpoints: ports
            .map(|port| format!("http://127.0.0.1:{port}"))
            .to_vec(),
        load_balancing: LoadBalancingStrategy::RoundRobin,
        connection_pool_size: 2,
        connect_timeout_ms: 5_000,
        request_timeout_ms: 20_000,
        retry_policy: RetryPolicy::default(),
    };
    let runtime = Runtime::new()?;
    let client: GrpcClient<()> = runtime.block_on(GrpcClient::connect(config))?;
    let call = |id: &str| {
        let request = GetTaskRequest { id: id.to_owned() };
        runtime.block_on(client.call_with_retry(request, |request| async {
            TaskServiceClient::new(client.channel())
                .get_task(request)
                .await
        }))
    };
    // Makes ten calls, and returns the ports of the servers that answered.
    let answering = || -> Result<Vec<String>, ClientError> {
        let mut titles = (0..10)
            .map(|_| call("1").map(|task| task.title))
            .collect::<Result<Vec<String>, ClientError>>()?;
        titles.sort();
        titles.dedup();
        Ok(titles)
    };

    let mut both = ports.map(|port| port.to_string()).to_vec();
    both.sort();
    assert_eq!(answering()?, both, "two servers take turns");

    let missing = call("missing");
    assert_matches!(
            &missing,
            Err(ClientError::GrpcError(status)) if status.message() == "no such task",
        "the error of a server arrives: {missing:?}"
    );

    servers[0].kill()?;
    assert_eq!(answering()?, [ports[1].to_string()], "one server is down");

    servers[0].restart(answers(ports[0]))?;
    eventually("calls at the restarted server", || {
        answering().expect("every call succeeds") == both
    })
}
