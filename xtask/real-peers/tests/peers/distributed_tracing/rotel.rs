//! Rotel, a collector that prints the spans and metrics that it receives.

use std::collections::BTreeSet;
use std::io;
use std::net::TcpStream;
use std::process::Command;

use distributed_tracing::{OtlpExporter, SpanExporter};
use real_peers::{Server, free_port};

use super::outage::Backend;

pub const PROGRAM: &str = "rotel-agent";

pub struct Rotel {
    server: Server,
    pub endpoint: String,
}

impl Rotel {
    /// Returns the value of every `label: value` line that Rotel has printed, across restarts.
    pub fn values(&self, label: &str) -> Vec<String> {
        let output = std::fs::read_to_string(self.server.folder().join("output.txt"));
        let output = output.unwrap_or_default();
        output
            .lines()
            .filter_map(|line| line.split_once(':'))
            .filter(|(name, _)| name.trim() == label)
            .map(|(_, value)| value.trim().to_owned())
            .collect()
    }
}

impl Backend for Rotel {
    fn start() -> io::Result<Self> {
        let endpoint = format!("127.0.0.1:{}", free_port()?);
        let mut command = Command::new(PROGRAM);
        command.args([
            "start",
            "--exporter=blackhole",
            "--otlp-http-endpoint=127.0.0.1:0",
        ]);
        command.arg(format!("--otlp-grpc-endpoint={endpoint}"));
        command.args([
            "--debug-log=traces",
            "--debug-log=metrics",
            "--debug-log-verbosity=detailed",
        ]);
        let server = Server::start(|_| command, || TcpStream::connect(&endpoint).is_ok())?;
        Ok(Self { server, endpoint })
    }

    fn exporter(&self) -> impl SpanExporter + use<> {
        OtlpExporter::new(&self.endpoint)
    }

    fn span_ids(&self) -> BTreeSet<String> {
        self.values("ID").into_iter().collect()
    }

    fn kill(&mut self) -> io::Result<()> {
        self.server.kill()
    }

    fn restart(&mut self) -> io::Result<()> {
        self.server
            .restart(|| TcpStream::connect(&self.endpoint).is_ok())
    }
}
