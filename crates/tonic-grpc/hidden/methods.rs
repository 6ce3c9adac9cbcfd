//! A common form for both methods of the service, so that each test can cover both.

use std::time::Duration;

use tonic::codegen::BoxFuture;

use crate::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, MetadataMap,
    Request, Response, Status, User, UserService, UserServiceClient,
};

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Method {
    GetUser,
    CreateUser,
}

pub(crate) const METHODS: [Method; 2] = [Method::GetUser, Method::CreateUser];

/// A call of either method. `text` is the id to get, or the name to create.
#[derive(Debug, Clone)]
pub(crate) struct Call {
    pub(crate) method: Method,
    pub(crate) text: String,
    pub(crate) email: String,
    pub(crate) metadata: MetadataMap,
    pub(crate) timeout: Option<Duration>,
}

impl Call {
    pub(crate) fn new(method: Method, text: &str) -> Self {
        Self {
            method,
            text: text.to_owned(),
            email: String::new(),
            metadata: MetadataMap::default(),
            timeout: None,
        }
    }

    /// Creates a call with a deadline.
    pub(crate) fn within(method: Method, timeout: Duration) -> Self {
        Self {
            timeout: Some(timeout),
            ..Self::new(method, "1")
        }
    }

    /// Makes the call with the submission's client.
    pub(crate) async fn make(self, client: &UserServiceClient) -> Result<Response<User>, Status> {
        match self.method {
            Method::GetUser => {
                let message = GetUserRequest {
                    user_id: self.text.clone(),
                };
                let response = client.get_user(self.request(message)).await?;
                let found = response.get_ref().user.clone();
                let user = found.unwrap_or_else(|| user("no user"));
                Ok(with_metadata_of(response.metadata(), user))
            }
            Method::CreateUser => {
                let message = CreateUserRequest {
                    name: self.text.clone(),
                    email: self.email.clone(),
                };
                let response = client.create_user(self.request(message)).await?;
                let user = response.get_ref().user.clone();
                Ok(with_metadata_of(response.metadata(), user))
            }
        }
    }

    fn request<M>(self, message: M) -> Request<M> {
        let mut request = Request::new(message);
        *request.metadata_mut() = self.metadata;
        if let Some(timeout) = self.timeout {
            request.set_timeout(timeout);
        }
        request
    }
}

fn with_metadata_of<M>(metadata: &MetadataMap, message: M) -> Response<M> {
    let mut response = Response::new(message);
    *response.metadata_mut() = metadata.clone();
    response
}

type Answer = BoxFuture<Response<User>, Status>;

/// A service that answers both methods with one function. The function is boxed, because each
/// further type of service adds seconds of compile time.
pub(crate) struct Answering(Box<dyn Fn(Call) -> Answer + Send + Sync>);

pub(crate) fn answering<A>(answer: impl Fn(Call) -> A + Send + Sync + 'static) -> Answering
where
    A: Future<Output = Result<Response<User>, Status>> + Send + 'static,
{
    Answering(Box::new(move |call| Box::pin(answer(call))))
}

/// Creates a service that answers every call at once with the user Ada.
pub(crate) fn instant_service() -> Answering {
    answering(async |_| Ok(Response::new(user("Ada"))))
}

impl UserService for Answering {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        let mut call = Call::new(Method::GetUser, &req.get_ref().user_id);
        call.metadata = req.metadata().clone();
        let response = (self.0)(call).await?;
        let user = Some(response.get_ref().clone());
        let message = GetUserResponse { user };
        Ok(with_metadata_of(response.metadata(), message))
    }

    async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        let mut call = Call::new(Method::CreateUser, &req.get_ref().name);
        call.email = req.get_ref().email.clone();
        call.metadata = req.metadata().clone();
        let response = (self.0)(call).await?;
        let user = response.get_ref().clone();
        let message = CreateUserResponse { user };
        Ok(with_metadata_of(response.metadata(), message))
    }
}

/// Returns the code with which a call has failed, or `None` if it succeeded.
pub(crate) fn error_code<T>(result: &Result<T, Status>) -> Option<Code> {
    result.as_ref().err().map(Status::code)
}

/// Creates a user with this name, and a fixed id and email.
pub(crate) fn user(name: &str) -> User {
    User {
        id: "7".into(),
        name: name.into(),
        email: "mail".into(),
    }
}
