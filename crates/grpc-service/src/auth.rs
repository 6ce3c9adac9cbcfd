//! Authenticates callers by their bearer tokens.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use tonic::{Request, Response, Status};

use crate::Interceptor;

/// Checks tokens, such as JSON Web Tokens.
pub trait TokenValidator: Send + Sync {
    /// Checks a token, and returns what it says about its owner.
    fn validate(&self, token: &str) -> Result<Claims, AuthError>;
}

/// What a valid token says of its owner.
// given
#[derive(Debug, Clone)]
pub struct Claims {
    /// The owner.
    pub subject: String,
    /// What the owner may do.
    pub roles: Vec<String>,
    /// The Unix time, in seconds, from which the token counts as expired.
    pub expires_at: i64,
}

/// Why a caller is refused.
// given
#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    /// The metadata has no usable `authorization` header.
    #[error("Token missing")]
    MissingToken,
    /// The token is forged or malformed.
    #[error("Invalid token: {0}")]
    InvalidToken(String),
    /// The token has expired.
    #[error("Token expired")]
    TokenExpired,
    /// The token is valid, but its owner lacks a role.
    #[error("Insufficient permissions")]
    InsufficientPermissions,
}

/// Refuses callers without a valid token, and hands the claims of all others to the handler.
// solution
pub struct AuthInterceptor {
    validator: Arc<dyn TokenValidator>,
}
// starter: pub struct AuthInterceptor {
// starter:     // Your private fields.
// starter: }
// end solution

impl AuthInterceptor {
    /// Creates an interceptor that checks tokens with `validator`.
    pub fn new(validator: Arc<dyn TokenValidator>) -> Self {
        Self { validator }
    }

    fn extract_token(&self, request: &Request<()>) -> Option<String> {
        let header = request.metadata().get("authorization")?.to_str().ok()?;
        let (scheme, token) = header.split_once(' ')?;
        scheme
            .eq_ignore_ascii_case("bearer")
            .then(|| token.trim().to_string())
    }

    fn authenticate(&self, request: &Request<()>) -> Result<Claims, AuthError> {
        let token = self.extract_token(request).ok_or(AuthError::MissingToken)?;
        let claims = self.validator.validate(&token)?;
        if claims.expires_at <= unix_seconds() {
            return Err(AuthError::TokenExpired);
        }
        Ok(claims)
    }
}

impl Interceptor for AuthInterceptor {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let claims = self.authenticate(request).map_err(|error| match error {
            AuthError::InsufficientPermissions => Status::permission_denied(error.to_string()),
            _ => Status::unauthenticated(error.to_string()),
        })?;
        request.extensions_mut().insert(claims);
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "auth"
    }
}

fn unix_seconds() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.map_or(0, |since| since.as_secs().cast_signed())
}
