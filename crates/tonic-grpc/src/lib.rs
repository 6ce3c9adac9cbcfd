//! A gRPC service and its client over real connections.
//!
//! [`Server`] serves a [`UserService`], [`UserServiceClient`] calls it, and [`build`] turns
//! `.proto` files into Rust code.
// solution
//!
//! # Design
//!
//! tonic and the generated code in `proto` speak the protocol. This crate wraps them in types of
//! its own, and converts at the border, in methods such as `into_tonic` and `from_tonic`. Metadata
//! is checked there against the rules of gRPC, which are stricter than tonic's.
//!
//! The client's main job is to report the right code, because callers decide by the code whether to
//! retry. It has its own timer, since tonic's deadline does not include the time to connect. It
//! reports an expired deadline as `DeadlineExceeded` and a failed connection as `Unavailable`, and
//! passes on unchanged what the server has answered.
//!
//! # Limits
//!
//! - There are only unary calls, without TLS. `grpc-service` adds streams, interceptors, retries
//!   and load balancing.
//! - After `DeadlineExceeded` or `Unavailable`, a `create_user` may have taken effect, and
//!   repeating it creates a second user.
//! - Users are kept in memory.
//!
//! # Reading order
//!
//! 1. `proto/users.proto` in the exercise's folder, then `build.rs`, which turns such a file into
//!    code.
//! 2. `status.rs`, `metadata.rs` and `request.rs`: the types and their conversions.
//! 3. `users.rs`: the service, which knows nothing of the network.
//! 4. `server.rs`: the adapter to the generated trait, and graceful shutdown.
//! 5. `client.rs`: `await_response` and `convert_status` choose the code.
// end solution

#[cfg(test)]
#[path = "../hidden/mod.rs"]
mod hidden;
#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

pub mod build;
mod client;
mod metadata;
// given
mod proto;
mod request;
mod server;
mod status;
mod users;

pub use build::{compile_protos, generate_code};
pub use client::UserServiceClient;
pub use metadata::MetadataMap;
// given
pub use proto::users::{CreateUserRequest, GetUserRequest, GetUserResponse, User};
pub use request::{Request, Response};
pub use server::{Server, ServerBuilder};
pub use status::{Code, Status};
pub use users::{UserService, UserServiceServer};

/// The answer to `CreateUser`, with the new user and its id.
#[derive(Clone, Debug)]
pub struct CreateUserResponse {
    /// The user as it is stored.
    pub user: User,
}
