//! Tests against real servers, with one module for each exercise. To run a single module, use its
//! name as a filter: `cargo test -p real-peers message_queues`.

mod distributed_tracing;
mod grpc_service;
mod message_queues;
mod openraft_node;
mod servers;
mod service_discovery_ops;
mod service_registry;
mod support;
mod tonic_grpc;
mod transcript;

use std::process::ExitCode;

use libtest_mimic::Trial;

fn main() -> ExitCode {
    if let Some(code) = openraft_node::become_node_if_asked() {
        return code;
    }
    // Start the slowest tests first, so that all threads finish at about the same time.
    let modules = [
        ("openraft_node", openraft_node::tests()),
        ("message_queues", message_queues::tests()),
        ("service_discovery_ops", service_discovery_ops::tests()),
        ("service_registry", service_registry::tests()),
        ("distributed_tracing", distributed_tracing::tests()),
        ("grpc_service", grpc_service::tests()),
        ("tonic_grpc", tonic_grpc::tests()),
        ("servers", servers::tests()),
    ];
    let tests = modules
        .into_iter()
        .flat_map(|(module, tests)| tests.into_iter().map(move |test| labelled(module, test)));
    real_peers::run(tests.collect())
}

fn labelled(module: &str, test: Trial) -> Trial {
    let kind = match test.kind() {
        "" => module.to_owned(),
        needs => format!("{module}, {needs}"),
    };
    test.with_kind(kind)
}
