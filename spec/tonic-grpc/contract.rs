use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_stream::Stream;
use tonic::transport::Channel;
use tonic::transport::server::Connected;

/// This message and the next three are generated from `proto/users.proto`.
#[derive(Clone, PartialEq)]
pub struct User {
    pub id: String,
    pub name: String,
    pub email: String,
}

#[derive(Clone, PartialEq)]
pub struct GetUserRequest {
    pub user_id: String,
}

#[derive(Clone, PartialEq)]
pub struct GetUserResponse {
    pub user: Option<User>,
}

#[derive(Clone, PartialEq)]
pub struct CreateUserRequest {
    pub name: String,
    pub email: String,
}

/// The answer to `CreateUser`, which always has a user.
#[derive(Clone, Debug)]
pub struct CreateUserResponse {
    pub user: User,
}

/// A message that a caller sends, with its metadata and an optional deadline.
#[derive(Debug)]
pub struct Request<T> { /* private */ }

impl<T> Request<T> {
    pub fn new(message: T) -> Self;

    pub fn into_inner(self) -> T;

    pub fn get_ref(&self) -> &T;

    pub fn metadata(&self) -> &MetadataMap;

    pub fn metadata_mut(&mut self) -> &mut MetadataMap;

    /// Sets how long the caller waits for the answer.
    pub fn set_timeout(&mut self, timeout: Duration);
}

/// A message that a service returns, with its metadata.
#[derive(Debug)]
pub struct Response<T> { /* private */ }

impl<T> Response<T> {
    pub fn new(message: T) -> Self;

    pub fn into_inner(self) -> T;

    pub fn get_ref(&self) -> &T;

    pub fn metadata(&self) -> &MetadataMap;

    pub fn metadata_mut(&mut self) -> &mut MetadataMap;
}

/// Texts and bytes that accompany a message. Keys are case-insensitive.
#[derive(Debug, Clone, Default)]
pub struct MetadataMap { /* private */ }

impl MetadataMap {
    pub fn new() -> Self;

    /// Replaces all texts of `key`.
    pub fn insert(&mut self, key: &str, value: &str);

    /// Adds a text to those of `key`.
    pub fn append(&mut self, key: &str, value: &str);

    /// The first text of `key`.
    pub fn get(&self, key: &str) -> Option<&String>;

    /// All texts of `key`, in the order in which they were added.
    pub fn get_all(&self, key: &str) -> Vec<&String>;

    /// Replaces the bytes of `key`, which ends with `-bin`.
    pub fn insert_bin(&mut self, key: &str, value: &[u8]);

    pub fn get_bin(&self, key: &str) -> Option<&Vec<u8>>;
}

/// The error of a call.
#[derive(Debug, Clone)]
pub struct Status { /* private */ }

impl Status {
    pub fn new(code: Code, msg: impl Into<String>) -> Self;

    pub fn not_found(msg: impl Into<String>) -> Self;

    pub fn invalid_argument(msg: impl Into<String>) -> Self;

    pub fn internal(msg: impl Into<String>) -> Self;

    pub fn already_exists(msg: impl Into<String>) -> Self;

    pub fn unauthenticated(msg: impl Into<String>) -> Self;

    pub fn code(&self) -> Code;

    pub fn message(&self) -> &str;
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Code {
    Ok = 0,
    Cancelled = 1,
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    AlreadyExists = 6,
    PermissionDenied = 7,
    ResourceExhausted = 8,
    FailedPrecondition = 9,
    Aborted = 10,
    OutOfRange = 11,
    Unimplemented = 12,
    Internal = 13,
    Unavailable = 14,
    DataLoss = 15,
    Unauthenticated = 16,
}

/// The calls of the service `users.Users`.
pub trait UserService: Send + Sync + 'static {
    fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> impl Future<Output = Result<Response<GetUserResponse>, Status>> + Send;

    fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> impl Future<Output = Result<Response<CreateUserResponse>, Status>> + Send;
}

/// A service that keeps its users in memory.
pub struct UserServiceServer { /* private */ }

impl UserServiceServer {
    pub fn new() -> Self;
}

impl UserService for UserServiceServer {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status>;

    async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status>;
}

pub struct Server;

impl Server {
    pub fn builder() -> ServerBuilder;
}

pub struct ServerBuilder { /* private */ }

impl ServerBuilder {
    pub fn add_service<S: UserService>(self, s: S) -> Self;

    /// Serves on a TCP address such as `127.0.0.1:50051` until the future is dropped.
    pub async fn serve(self, addr: &str) -> Result<(), Status>;

    /// Serves these connections, and shuts down when `signal` is ready or no more connections come.
    pub async fn serve_with_incoming_shutdown<C>(
        self,
        incoming: impl Stream<Item = Result<C, std::io::Error>>,
        signal: impl Future<Output = ()>,
    ) -> Result<(), Status>
    where
        C: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static;
}

pub struct UserServiceClient { /* private */ }

impl UserServiceClient {
    /// A client for an endpoint such as `http://127.0.0.1:50051`.
    pub async fn connect(endpoint: &str) -> Result<Self, Status>;

    /// A client that calls over this channel.
    pub fn with_channel(channel: Channel) -> Self;

    pub async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status>;

    pub async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status>;
}

/// Generates the Rust code for a `.proto` file with this `name` and `text`.
pub fn generate_code(name: &str, text: &str) -> Result<String, std::io::Error>;

/// Compiles the `.proto` file at `path` in a build script.
pub fn compile_protos(path: &str) -> Result<(), std::io::Error>;
