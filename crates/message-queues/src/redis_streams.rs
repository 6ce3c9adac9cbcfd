//! Redis Streams: a log in which each group tracks its unacknowledged entries.

mod member;

use std::collections::HashMap;

use redis::aio::{ConnectionManager, ConnectionManagerConfig};
use redis::streams::{StreamReadOptions, StreamReadReply};
use redis::{AsyncCommands, Client};

use crate::convert::{PAYLOAD_FIELD, stream_entries};
use crate::error::RedisError;
use crate::message::{Message, StreamEntry};
use crate::settings::TIMEOUT;

pub(crate) use member::GroupMember;

/// The commands for streams, over one connection that is opened again when it has broken.
pub struct RedisStreams {
    // solution
    client: Client,
    connection: ConnectionManager,
    // end solution
    // starter: // Your fields.
}

impl RedisStreams {
    /// Creates a client for a URL such as `redis://127.0.0.1:6379`. It needs a tokio runtime, but
    /// no running server.
    pub fn new(url: &str) -> Result<Self, RedisError> {
        let client = Client::open(url)?;
        Ok(Self {
            connection: connect_lazily(&client)?,
            client,
        })
    }

    /// Appends an entry, and returns the id that Redis has given it.
    pub async fn xadd(
        &self,
        stream: &str,
        fields: HashMap<String, String>,
    ) -> Result<String, RedisError> {
        Ok(self
            .connection
            .clone()
            .xadd_map(stream, "*", fields)
            .await?)
    }

    /// Reads up to `count` entries from each stream, after the id given for it, without waiting.
    /// Streams that have no such entries are left out.
    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        if streams.len() != ids.len() {
            let (streams, ids) = (streams.len(), ids.len());
            return Err(RedisError(format!(
                "{streams} streams and {ids} ids; give one id for each stream"
            )));
        }
        let reply: StreamReadReply = self
            .connection
            .clone()
            .xread_options(streams, ids, &limit(count))
            .await?;
        Ok(reply
            .keys
            .into_iter()
            .map(|read| (read.key, stream_entries(&read.ids)))
            .collect())
    }

    /// Creates the group, and the stream if it is missing. A group that exists stays as it is.
    pub async fn xgroup_create(
        &self,
        stream: &str,
        group: &str,
        start_id: &str,
    ) -> Result<(), RedisError> {
        match self
            .connection
            .clone()
            .xgroup_create_mkstream(stream, group, start_id)
            .await
        {
            Err(error) if error.code() == Some("BUSYGROUP") => Ok(()),
            created => Ok(created?),
        }
    }

    /// Reads up to `count` entries that no member of the group has received, without waiting.
    pub async fn xreadgroup(
        &self,
        group: &str,
        consumer: &str,
        stream: &str,
        count: Option<usize>,
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let options = limit(count).group(group, consumer);
        let reply: StreamReadReply = self
            .connection
            .clone()
            .xread_options(&[stream], &[">"], &options)
            .await?;
        Ok(reply
            .keys
            .iter()
            .flat_map(|read| stream_entries(&read.ids))
            .collect())
    }

    /// Acknowledges entries, and returns how many of them were pending.
    pub async fn xack(&self, stream: &str, group: &str, ids: &[&str]) -> Result<usize, RedisError> {
        if ids.is_empty() {
            return Ok(0);
        }
        Ok(self.connection.clone().xack(stream, group, ids).await?)
    }

    pub(crate) async fn append(&self, message: &Message) -> Result<(), RedisError> {
        let fields = [(PAYLOAD_FIELD, &message.payload)];
        Ok(self
            .connection
            .clone()
            .xadd(&message.topic, "*", &fields)
            .await?)
    }

    /// Joins `group` as the consumer `name`. A new group starts at the oldest entry.
    pub(crate) async fn join(
        &self,
        stream: &str,
        group: &str,
        name: &str,
    ) -> Result<GroupMember, RedisError> {
        self.xgroup_create(stream, group, "0").await?;
        // Each member needs its own connection, because a blocking read holds up all other
        // commands, and because WATCH applies to a whole connection.
        Ok(GroupMember::new(
            connect_lazily(&self.client)?,
            stream,
            group,
            name,
        ))
    }
}

fn connect_lazily(client: &Client) -> Result<ConnectionManager, RedisError> {
    // Without retries a call fails at once while the server is away, and the next call connects
    // again.
    let config = ConnectionManagerConfig::new()
        .set_connection_timeout(Some(TIMEOUT))
        .set_response_timeout(Some(TIMEOUT))
        .set_number_of_retries(0);
    Ok(ConnectionManager::new_lazy_with_config(
        client.clone(),
        config,
    )?)
}

fn limit(count: Option<usize>) -> StreamReadOptions {
    let options = StreamReadOptions::default();
    match count {
        Some(count) => options.count(count),
        None => options,
    }
}
