//! Starts real NATS, RabbitMQ and Redis servers on free loopback ports.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use crate::{Server, free_port, program};

/// A request that shows whether a broker is ready. Brokers accept connections before they are.
#[derive(Debug, Clone, Copy)]
struct Probe {
    port: u16,
    request: &'static [u8],
    /// The first byte of a ready broker's answer.
    first_byte: u8,
}

impl Probe {
    fn succeeds(self) -> bool {
        let exchange = || {
            let mut socket = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port))?;
            socket.set_read_timeout(Some(Duration::from_secs(1)))?;
            socket.write_all(self.request)?;
            let mut first = [0];
            socket.read_exact(&mut first).map(|()| first[0])
        };
        exchange().is_ok_and(|first| first == self.first_byte)
    }
}

/// A message broker in a process of its own.
#[derive(Debug)]
pub struct Broker {
    server: Server,
    scheme: &'static str,
    probe: Probe,
    /// Erlang's port mapper. RabbitMQ would otherwise start one that outlives it.
    _epmd: Option<Server>,
}

impl Broker {
    /// Starts `nats-server` without JetStream.
    pub fn nats() -> io::Result<Self> {
        let probe = Probe {
            port: free_port()?,
            request: b"",
            first_byte: b'I',
        };
        let command = |_: &Path| {
            let mut command = Command::new("nats-server");
            command.args(["-a", "127.0.0.1", "-p", &probe.port.to_string()]);
            command
        };
        let server = Server::start(command, || probe.succeeds())?;
        Ok(Self {
            server,
            scheme: "nats",
            probe,
            _epmd: None,
        })
    }

    /// Starts `redis-server`, configured to sync each write before it answers.
    pub fn redis() -> io::Result<Self> {
        Self::redis_with(&[
            "--save",
            "",
            "--appendonly",
            "yes",
            "--appendfsync",
            "always",
        ])
    }

    /// Starts `redis-server` with its defaults, so a crash loses all writes since the last
    /// snapshot.
    pub fn redis_with_defaults() -> io::Result<Self> {
        Self::redis_with(&[])
    }

    fn redis_with(settings: &[&str]) -> io::Result<Self> {
        let probe = Probe {
            port: free_port()?,
            request: b"PING\r\n",
            first_byte: b'+',
        };
        let command = |folder: &Path| {
            let mut command = Command::new("redis-server");
            command.args(["--bind", "127.0.0.1", "--port", &probe.port.to_string()]);
            command.args(settings).arg("--dir").arg(folder);
            command
        };
        let server = Server::start(command, || probe.succeeds())?;
        Ok(Self {
            server,
            scheme: "redis",
            probe,
            _epmd: None,
        })
    }

    /// Starts `rabbitmq-server` without plugins, along with the `epmd` that it needs.
    pub fn rabbitmq() -> io::Result<Self> {
        let epmd_port = free_port()?;
        let command = |_: &Path| {
            let mut command = Command::new("epmd");
            command.args(["-address", "127.0.0.1", "-port", &epmd_port.to_string()]);
            command
        };
        let epmd = Server::start(command, || {
            TcpStream::connect((Ipv4Addr::LOCALHOST, epmd_port)).is_ok()
        })?;

        let script = rabbitmq_script()?;
        let distribution_port = free_port()?;
        let probe = Probe {
            port: free_port()?,
            request: b"AMQP\0\0\x09\x01",
            first_byte: 1,
        };
        let command = |folder: &Path| {
            let mut command = Command::new(script);
            command.env("HOME", folder);
            for name in [
                "CONF_ENV_FILE",
                "CONFIG_FILE",
                "ENABLED_PLUGINS_FILE",
                "MNESIA_BASE",
                "LOG_BASE",
            ] {
                command.env(format!("RABBITMQ_{name}"), folder.join(name.to_lowercase()));
            }
            command.envs([
                ("ERL_EPMD_ADDRESS", "127.0.0.1"),
                ("ERL_EPMD_PORT", &epmd_port.to_string()),
                (
                    "ERL_AFLAGS",
                    "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
                ),
                ("RABBITMQ_NODENAME", "rabbit@localhost"),
                ("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1"),
                ("RABBITMQ_NODE_PORT", &probe.port.to_string()),
                ("RABBITMQ_DIST_PORT", &distribution_port.to_string()),
                // This makes the script exec the server, instead of starting a child that `kill`
                // would miss.
                ("RABBITMQ_ALLOW_INPUT", "1"),
                (
                    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                    "-noinput +sbwt none +sbwtdcpu none +sbwtdio none",
                ),
            ]);
            command
        };

        let server = Server::start(command, || probe.succeeds())?;
        Ok(Self {
            server,
            scheme: "amqp",
            probe,
            _epmd: Some(epmd),
        })
    }

    /// The URL for clients.
    pub fn url(&self) -> String {
        format!("{}://127.0.0.1:{}", self.scheme, self.probe.port)
    }

    /// Ends the broker with SIGKILL, starts it on the same data, and waits until it serves clients.
    pub fn kill_and_restart(&mut self) -> io::Result<()> {
        self.server.kill()?;
        self.server.restart(|| self.probe.succeeds())
    }

    /// Works like [`kill_and_restart`](Self::kill_and_restart), but sets the memory limit so low
    /// that RabbitMQ blocks all publishers.
    pub fn restart_rabbitmq_with_memory_alarm(&mut self) -> io::Result<()> {
        let config = self.server.folder().join("config_file.conf");
        std::fs::write(config, "vm_memory_high_watermark.absolute = 1MB\n")?;
        self.kill_and_restart()
    }
}

/// Finds RabbitMQ's real start script. The one on `PATH` is a wrapper that changes user and folder.
fn rabbitmq_script() -> io::Result<PathBuf> {
    let wrapper = program("rabbitmq-server").unwrap_or_default();
    let scripts = ["sbin", "bin"]
        .map(|bin| wrapper.with_file_name(format!("../lib/rabbitmq/{bin}/rabbitmq-server")));
    let script = scripts.into_iter().find(|script| script.is_file());
    script.ok_or_else(|| {
        io::Error::other("no lib/rabbitmq beside rabbitmq-server; install it as .ci/install does")
    })
}
