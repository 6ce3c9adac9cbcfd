//! A server that starts, is asked for its health, and stops.

use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

use super::calls::local_config;
use crate::{GrpcServerBuilder, GrpcServerConfig, ServerError, TaskStore};

/// Section 1.6, no hint.
#[test_kit::test]
async fn a_server_says_that_its_port_is_taken() {
    let first = GrpcServerBuilder::new(local_config())
        .build()
        .await
        .expect("`build` should take a free port");
    let taken = GrpcServerConfig {
        listen_addr: first.local_addr().to_string(),
        ..local_config()
    };
    let second = GrpcServerBuilder::new(taken).build().await;
    let error = second.err();
    assert!(
        matches!(error, Some(ServerError::BindError(_))),
        "expected `BindError`, because the first server has the port; got {error:?}"
    );
}

/// Section 1.7.
#[test_kit::test]
async fn a_server_reports_its_health() {
    let builder = GrpcServerBuilder::new(local_config()).add_service(TaskStore::new());
    let server = builder
        .build()
        .await
        .expect("`build` should take a free port");
    let address = format!("http://{}", server.local_addr());
    tokio::spawn(server.serve());

    let channel = Endpoint::from_shared(address).unwrap().connect_lazy();
    let request = HealthCheckRequest {
        service: "taskservice.TaskService".to_string(),
    };
    let answer = HealthClient::new(channel)
        .check(request)
        .await
        .expect("`Check` should know a service that was added");
    assert_eq!(
        answer.into_inner().status(),
        ServingStatus::Serving,
        "a service that was added should be `Serving` from the start"
    );
}

/// Section 1.8.
#[test_kit::test]
async fn a_server_stops_when_it_is_told_to() {
    let builder = GrpcServerBuilder::new(local_config()).add_service(TaskStore::new());
    let server = builder
        .build()
        .await
        .expect("`build` should take a free port");
    server
        .serve_with_shutdown(async {})
        .await
        .expect("a server without calls should stop with `Ok`");
}
