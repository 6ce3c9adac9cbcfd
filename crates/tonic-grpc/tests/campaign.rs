//! The fault campaign: callers share a client, while its server is slow, refuses, crashes and
//! restarts.

#[path = "../hidden/methods.rs"]
#[allow(dead_code, reason = "the hidden tests use more of it")]
mod methods;
#[path = "../hidden/network.rs"]
#[allow(dead_code, reason = "the hidden tests use more of it")]
mod network;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, ReadHalf, WriteHalf, duplex, split};
use tokio::time::{Instant, sleep, timeout};
use tokio_stream::StreamExt;
// The two modules above import these from the crate's root.
use tonic_grpc::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, MetadataMap,
    Request, Response, Server, Status, User, UserService, UserServiceClient, UserServiceServer,
};

use methods::{Call, Method, answering};
use network::Network;

/// How long the service takes for a call, unless a fault delays it.
const SERVICE_TIME: Duration = ms(20);

/// The result of a call, in a form that can be compared.
type Outcome = Result<User, (Code, String)>;

struct System {
    faults: Injector,
    network: Network,
    log: Mutex<Log>,
}

#[derive(Default)]
struct Log {
    /// The calls that have reached a service, by name, with what the service has returned.
    executions: BTreeMap<String, Option<Outcome>>,
    /// All users ever created, by id.
    users: BTreeMap<String, CreatedUser>,
    /// How many servers have been started.
    starts: usize,
    /// When a connection last broke, or when the server that last crashed is back.
    broken_until: Option<Instant>,
    violation: Option<String>,
}

#[derive(Clone)]
struct CreatedUser {
    user: User,
    /// The value of `Log::starts` when the server that has this user was started.
    start: usize,
}

#[test]
fn a_client_and_its_server_survive_their_faults() {
    Campaign::new(include_str!("../README.md"))
        .scenario("two callers", 100, |faults| {
            testbed::paused_runtime!().block_on(two_callers(faults))
        })
        .run();
}

async fn two_callers(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let system = Arc::new(System {
        faults: faults.clone(),
        network: Network::default(),
        log: Mutex::default(),
    });
    system.start_server();
    let client = system.network.client();

    let work = async |caller: &str, mut random: Random| {
        for number in 0..4 {
            sleep(ms(random.below(100) as u64)).await;
            let name = format!("{caller}{number}");
            let call = system.draw_call(&name, &mut random);
            let call = system.check_call(&client, &name, call);
            match faults.at(format_args!("call {name}"), &[Fault::Cancellation]) {
                Some(mut fault) => {
                    let patience = fault.duration(ms(1), ms(1_000));
                    timeout(patience, call).await.unwrap_or(Ok(false))?
                }
                None => call.await?,
            };
        }
        Ok::<(), String>(())
    };
    let random_a = Random::from_seed(random.next());
    let random_b = Random::from_seed(random.next());
    // In half of the runs, a new server replaces the first, which shuts down gracefully.
    let release = async {
        if random.below(2) == 0 {
            sleep(ms(random.below(300) as u64)).await;
            system.start_server();
        }
        Ok(())
    };
    tokio::try_join!(work("a", random_a), work("b", random_b), release)?;

    faults.stop();
    sleep(Duration::from_secs(600)).await;
    let last = Call::new(Method::CreateUser, "last");
    if !system.check_call(&client, "last", last).await? {
        return Err(
            "a call failed after all faults, expected the same client to work (1.7)".into(),
        );
    }
    lock(&system.log).violation.take().map_or(Ok(()), Err)
}

impl System {
    /// Draws a call that either fetches an existing user or creates one called `name`.
    fn draw_call(&self, name: &str, random: &mut Random) -> Call {
        let log = lock(&self.log);
        let mut users: Vec<&User> = log.users.values().map(|created| &created.user).collect();
        // Ids are random, so their order would differ when a run is repeated.
        users.sort_by_key(|user| &user.name);
        let mut call = match users.get(random.below(2 * users.len() + 1)) {
            Some(user) => Call::new(Method::GetUser, &user.id),
            None => Call::new(Method::CreateUser, name),
        };

        // Some deadlines are close to `SERVICE_TIME`.
        let deadlines = [
            None,
            None,
            Some(0),
            Some(20),
            Some(30),
            Some(777),
            Some(2_000),
        ];
        call.timeout = deadlines[random.below(deadlines.len())].map(ms);
        // The longest email spans several writes to the connection.
        call.email = "é".repeat([0, 5, 1_500][random.below(3)]);
        call
    }

    /// Makes a call, checks its result against what the service has done, and returns whether it
    /// succeeded.
    async fn check_call(
        &self,
        client: &UserServiceClient,
        name: &str,
        mut call: Call,
    ) -> Result<bool, String> {
        call.metadata.insert("call", name);
        let started = Instant::now();
        let deadline = call.timeout.unwrap_or(testbed::LONG);
        let action = format!("{name}, {:?} within {:?}", call.method, call.timeout);
        let Ok(result) = timeout(deadline + ms(2), call.clone().make(client)).await else {
            return Err(format!("{action}: it still runs, expected an end (1.6)"));
        };
        let result = outcome(result.map(Response::into_inner));
        let took = started.elapsed();
        self.faults.note(format_args!("{action}: {result:?}"));

        if call.method == Method::CreateUser
            && let Ok(user) = &result
            && (user.name != call.text || user.email != call.email)
        {
            return Err(format!(
                "{action}: got {user:?}, expected {:?} and {:?} (1.3)",
                call.text, call.email
            ));
        }

        let log = lock(&self.log);
        let executed = log.executions.get(name);
        let is_explained = match &result {
            _ if executed.is_some_and(|it| it.as_ref() == Some(&result)) => true,
            Err((Code::DeadlineExceeded, _)) => took >= deadline,
            // A graceful shutdown refuses only calls that it has not begun.
            Err((Code::Unavailable, _)) => {
                log.broken_until >= Some(started) || (log.starts > 1 && executed.is_none())
            }
            _ => false,
        };
        if !is_explained {
            return Err(format!(
                "{action}: got {result:?} after {took:?}, while the service returned {executed:?}; \
                 expected that, `DeadlineExceeded` at the deadline, or `Unavailable` without a \
                 connection (1.11)"
            ));
        }
        Ok(result.is_ok())
    }

    /// Starts a server without users. One that is still running gets no more connections, and so
    /// shuts down.
    fn start_server(self: &Arc<Self>) {
        lock(&self.log).starts += 1;
        let start = lock(&self.log).starts;
        let users = Arc::new(UserServiceServer::new());
        let system = Arc::clone(self);
        let service = answering(move |call| Arc::clone(&system).serve(users.clone(), start, call));

        let system = Arc::clone(self);
        let incoming = self.network.listen().map(move |near| {
            let (far, server) = duplex(1 << 16);
            let system = Arc::clone(&system);
            let (from_client, to_client) = split(near?);
            let (from_server, to_server) = split(far);
            tokio::spawn(async move {
                tokio::try_join!(
                    system.relay("bytes travel to the server", from_client, to_server),
                    system.relay("bytes travel to the client", from_server, to_client)
                )
            });
            Ok(server)
        });

        let server = Server::builder().add_service(service);
        tokio::spawn(server.serve_with_incoming_shutdown(incoming, std::future::pending()));
    }

    /// Handles a call at the server, perhaps slowly or with a refusal, and logs its outcome.
    async fn serve(
        self: Arc<Self>,
        users: Arc<UserServiceServer>,
        start: usize,
        call: Call,
    ) -> Result<Response<User>, Status> {
        let name = call.metadata.get("call").cloned().unwrap_or_default();
        let earlier = lock(&self.log).executions.insert(name.clone(), None);
        if earlier.is_some() {
            self.report(format!(
                "{name} has reached a service twice, expected at most once (1.7)"
            ));
        }

        let step = format!("the service works on {name}");
        let result = match self.faults.at(step, &[Fault::Delay, Fault::Refusal]) {
            Some(mut injection) if injection.fault == Fault::Refusal => {
                // The client could mistake these for failures of the transport.
                let codes = [Code::Cancelled, Code::Unavailable, Code::DeadlineExceeded];
                Err(Status::new(codes[injection.below(3)], "Timeout expired"))
            }
            delay => {
                let result = self.execute(&users, start, call).await;
                let duration = match delay {
                    Some(mut injection) => injection.duration(SERVICE_TIME, ms(10_000)),
                    None => SERVICE_TIME,
                };
                sleep(duration).await;
                result
            }
        };
        let returned = Some(outcome(result.clone()));
        lock(&self.log).executions.insert(name, returned);
        result.map(Response::new)
    }

    /// Passes a call to `users`, and checks that ids are unique and find only this server's users.
    async fn execute(
        &self,
        users: &UserServiceServer,
        start: usize,
        call: Call,
    ) -> Result<User, Status> {
        if call.method == Method::CreateUser {
            let request = Request::new(CreateUserRequest {
                name: call.text,
                email: call.email,
            });
            let user = users.create_user(request).await?.into_inner().user;
            let entry = CreatedUser {
                user: user.clone(),
                start,
            };
            let other = lock(&self.log).users.insert(user.id.clone(), entry);
            if let Some(CreatedUser { user: other, .. }) = other {
                self.report(format!(
                    "{user:?} has the id of {other:?}, expected its own (1.9)"
                ));
            }
            return Ok(user);
        }

        let created = lock(&self.log).users[&call.text].clone();
        let request = Request::new(GetUserRequest { user_id: call.text });
        let found = users.get_user(request).await;
        let found = found.map(|it| it.into_inner().user.unwrap_or_default());
        let expected = (created.start == start).then_some(&created.user);
        if found.as_ref().ok() != expected {
            self.report(format!(
                "`get_user` found {found:?}, expected {expected:?} (1.9)"
            ));
        }
        found
    }

    /// Carries one direction of a connection. An error breaks the connection.
    async fn relay(
        self: &Arc<Self>,
        step: &str,
        mut from: ReadHalf<DuplexStream>,
        mut to: WriteHalf<DuplexStream>,
    ) -> Result<(), Fault> {
        let mut buffer = [0; 1_024];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let mut bytes = &buffer[..length];
            let possible = [Fault::Delay, Fault::Disconnection, Fault::Crash];
            if let Some(mut injection) = self.faults.at(step, &possible) {
                let (arrived, rest) = bytes.split_at(injection.below(length));
                let _ = to.write_all(arrived).await;
                bytes = rest;
                let time = injection.duration(ms(1), ms(10_000));
                match injection.fault {
                    Fault::Delay => sleep(time).await,
                    Fault::Crash => {
                        self.crash_for(time);
                        return Err(Fault::Crash);
                    }
                    fault => {
                        self.note_outage(Duration::ZERO);
                        return Err(fault);
                    }
                }
            }
            let _ = to.write_all(bytes).await;
        }
        let _ = to.shutdown().await;
        Ok(())
    }

    fn crash_for(self: &Arc<Self>, downtime: Duration) {
        self.network.crash();
        let system = Arc::clone(self);
        tokio::spawn(async move {
            sleep(downtime).await;
            system.start_server();
        });
        self.note_outage(downtime);
    }

    fn note_outage(&self, downtime: Duration) {
        let mut log = lock(&self.log);
        log.broken_until = log.broken_until.max(Some(Instant::now() + downtime));
    }

    fn report(&self, violation: String) {
        lock(&self.log).violation.get_or_insert(violation);
    }
}

fn outcome(result: Result<User, Status>) -> Outcome {
    result.map_err(|status| (status.code(), status.message().to_owned()))
}
