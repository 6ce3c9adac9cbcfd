//! A name server on loopback, over UDP and TCP.

use std::collections::HashSet;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};

use hickory_resolver::proto::op::{Message, ResponseCode};
use hickory_resolver::proto::rr::rdata::SRV;
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::watch;

pub const DOMAIN: &str = "shop.test";
pub const WEB: &str = "_web._tcp";

const DEFAULT_TTL: u32 = 300;
/// The size limit of a UDP answer without EDNS (RFC 1035).
const MAX_UDP_ANSWER: usize = 512;

#[derive(Default)]
struct Zone {
    records: Vec<Record>,
    failing: HashSet<Name>,
    /// Each of these names is answered only when all of them were asked for.
    together: HashSet<Name>,
}

/// The name server of `DOMAIN`. Its methods take names relative to that domain.
pub struct NameServer {
    pub address: SocketAddr,
    zone: Mutex<Zone>,
    /// The names in `Zone::together` that have been queried.
    asked: watch::Sender<HashSet<Name>>,
}

fn name(host: &str) -> Name {
    match host {
        "." => Name::root(),
        host => Name::from_ascii(format!("{host}.{DOMAIN}.")).unwrap(),
    }
}

impl NameServer {
    pub async fn start() -> Arc<Self> {
        let (udp, tcp) = bind().await;
        let server = Arc::new(Self {
            address: udp.local_addr().unwrap(),
            zone: Mutex::default(),
            asked: watch::Sender::default(),
        });
        tokio::spawn(server.clone().serve_udp(Arc::new(udp)));
        let accepting = server.clone();
        tokio::spawn(async move {
            while let Ok((socket, _)) = tcp.accept().await {
                tokio::spawn(accepting.clone().serve_tcp(socket));
            }
        });
        server
    }

    pub fn add_srv(&self, service: &str, priority: u16, weight: u16, port: u16, target: &str) {
        let srv = SRV::new(priority, weight, port, name(target));
        self.add(service, DEFAULT_TTL, RData::SRV(srv));
    }

    pub fn add_address(&self, host: &str, address: &str) {
        self.add(host, DEFAULT_TTL, address.parse::<IpAddr>().unwrap().into());
    }

    /// Makes `address` the only record of `host`.
    pub fn replace_address(&self, host: &str, address: &str, ttl: u32) {
        self.zone
            .lock()
            .unwrap()
            .records
            .retain(|record| record.name != name(host));
        self.add(host, ttl, address.parse::<IpAddr>().unwrap().into());
    }

    /// Answers SERVFAIL for `host`.
    pub fn fail(&self, host: &str) {
        self.zone.lock().unwrap().failing.insert(name(host));
    }

    /// Holds back the answers for `hosts` until all were queried, which takes concurrent lookups.
    pub fn answer_only_together(&self, hosts: &[String]) {
        self.zone.lock().unwrap().together = hosts.iter().map(|host| name(host)).collect();
    }

    fn add(&self, host: &str, ttl: u32, data: RData) {
        let record = Record::from_rdata(name(host), ttl, data);
        self.zone.lock().unwrap().records.push(record);
    }

    /// If `name` is in `Zone::together`, waits until the other names there were queried too.
    async fn wait_for_group(&self, name: &Name) {
        let group = self.zone.lock().unwrap().together.clone();
        if !group.contains(name) {
            return;
        }
        self.asked.send_modify(|asked| {
            asked.insert(name.clone());
        });
        let mut asked = self.asked.subscribe();
        let _ = asked.wait_for(|asked| *asked == group).await;
    }

    /// Answers a query. An answer of more than `limit` bytes is truncated.
    async fn answer(&self, query: &[u8], limit: usize) -> Vec<u8> {
        let query = Message::from_vec(query).unwrap();
        let question = query.queries[0].clone();
        self.wait_for_group(question.name()).await;

        let zone = self.zone.lock().unwrap();
        let mut response = Message::response(query.id, query.op_code);
        response.metadata.authoritative = true;
        response.metadata.recursion_desired = query.recursion_desired;
        let mut records = zone.records.iter();
        if zone.failing.contains(question.name()) {
            response.metadata.response_code = ResponseCode::ServFail;
        } else if !records.any(|record| question.name().zone_of(&record.name)) {
            response.metadata.response_code = ResponseCode::NXDomain;
        } else {
            let is_wanted = |record: &&Record| {
                record.name == *question.name()
                    && [record.record_type(), RecordType::ANY].contains(&question.query_type())
            };
            response.add_answers(zone.records.iter().filter(is_wanted).cloned());
        }
        response.add_query(question);

        if response.to_vec().unwrap().len() > limit {
            response.answers.clear();
            response.metadata.truncation = true;
        }
        response.to_vec().unwrap()
    }

    async fn serve_udp(self: Arc<Self>, socket: Arc<UdpSocket>) {
        let mut buffer = [0; 1500];
        while let Ok((length, client)) = socket.recv_from(&mut buffer).await {
            let server = self.clone();
            let socket = socket.clone();
            tokio::spawn(async move {
                let answer = server.answer(&buffer[..length], MAX_UDP_ANSWER).await;
                socket.send_to(&answer, client).await
            });
        }
    }

    async fn serve_tcp(self: Arc<Self>, mut socket: TcpStream) -> io::Result<()> {
        loop {
            let mut query = vec![0; socket.read_u16().await?.into()];
            socket.read_exact(&mut query).await?;
            let answer = self.answer(&query, u16::MAX.into()).await;
            let length = (answer.len() as u16).to_be_bytes();
            socket.write_all(&[&length[..], &answer].concat()).await?;
        }
    }
}

/// Binds a loopback port that is free for both UDP and TCP.
async fn bind() -> (UdpSocket, TcpListener) {
    for _ in 0..100 {
        let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
        if let Ok(udp) = UdpSocket::bind(tcp.local_addr().unwrap()).await {
            return (udp, tcp);
        }
    }
    panic!("found no port of loopback that is free for UDP and TCP");
}
