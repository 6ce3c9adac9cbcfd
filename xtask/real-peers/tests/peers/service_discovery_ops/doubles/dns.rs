//! Sends the same queries to the double and to the real name server, over UDP and TCP.

use std::net::SocketAddr;

use hickory_resolver::proto::op::{Message, Query};
use hickory_resolver::proto::rr::{Name, RecordType};
use libtest_mimic::Failed;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};

use super::super::dns::srv;
use super::super::in_time;
use super::super::servers::dnsmasq;
use super::hidden::name_server::{DOMAIN, NameServer};
use crate::transcript::Transcript;

pub async fn compare() -> Result<(), Failed> {
    let double = NameServer::start().await;
    let mut records = vec![
        "--host-record=one.shop.test,10.0.0.1".to_owned(),
        "--host-record=two.shop.test,10.0.0.2,fd00::2".to_owned(),
    ];
    for (host, address) in [("one", "10.0.0.1"), ("two", "10.0.0.2"), ("two", "fd00::2")] {
        double.add_address(host, address);
    }
    let many = (1..=70).map(|port| ("many", "one", port));
    for (service, target, port) in many.chain([("web", "one", 1), ("web", "missing", 2)]) {
        records.push(srv(service, target, port, port));
        double.add_srv(&format!("_{service}._tcp"), port, 10, port, target);
    }
    let real = dnsmasq(&records)?;
    let transcript = run(double.address).await?;
    transcript.compare_with(run(real.address).await?)
}

async fn run(server: SocketAddr) -> Result<Transcript, Failed> {
    let mut transcript = Transcript::default();
    for host in [
        "one",
        "TWO",
        "missing",
        "_web._tcp",
        "_many._tcp",
        "_unknown._tcp",
    ] {
        for kind in [
            RecordType::A,
            RecordType::AAAA,
            RecordType::SRV,
            RecordType::TXT,
        ] {
            let mut query = Message::query();
            query.metadata.recursion_desired = true;
            query.add_query(Query::query(
                Name::from_ascii(format!("{host}.{DOMAIN}."))?,
                kind,
            ));
            let query = query.to_vec()?;

            let step = format!("{kind} of {host}");
            let answer = in_time(&step, over_udp(server, &query)).await?;
            transcript.record(&format!("{step} over UDP"), show(&answer)?);
            let answer = in_time(&step, over_tcp(server, &query)).await?;
            transcript.record(&format!("{step} over TCP"), show(&answer)?);
        }
    }
    Ok(transcript)
}

async fn over_udp(server: SocketAddr, query: &[u8]) -> std::io::Result<Vec<u8>> {
    let socket = UdpSocket::bind("127.0.0.1:0").await?;
    socket.send_to(query, server).await?;
    let mut answer = Vec::with_capacity(4096);
    socket.recv_buf(&mut answer).await?;
    Ok(answer)
}

async fn over_tcp(server: SocketAddr, query: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut socket = TcpStream::connect(server).await?;
    let length = (query.len() as u16).to_be_bytes();
    socket.write_all(&[&length, query].concat()).await?;
    let mut answer = vec![0; socket.read_u16().await?.into()];
    socket.read_exact(&mut answer).await?;
    Ok(answer)
}

/// Formats an answer for comparison. The records of a truncated answer are omitted, because clients
/// do not use them.
fn show(answer: &[u8]) -> Result<String, Failed> {
    let answer = Message::from_vec(answer)?;
    if answer.truncation {
        return Ok("truncated".to_owned());
    }
    let mut records: Vec<_> = answer
        .answers
        .iter()
        .map(|record| record.data.to_string())
        .collect();
    records.sort();
    Ok(format!("{}: {records:?}", answer.response_code))
}
