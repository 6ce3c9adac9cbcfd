//! The `Carrier` trait, and case-insensitive lookup of its headers.

/// Something with headers, such as a request or a message.
///
/// ```
/// use tracing_context::Carrier;
///
/// // The headers of a single request.
/// struct Headers(Vec<(String, String)>);
/// impl Carrier for Headers {
///     fn get(&self, key: &str) -> Option<&str> {
///         self.0.iter().find(|(name, _)| name == key).map(|(_, value)| value.as_str())
///     }
///     fn set(&mut self, key: &str, value: String) {
///         match self.0.iter_mut().find(|(name, _)| name == key) {
///             Some((_, old)) => *old = value,
///             None => self.0.push((key.to_string(), value)),
///         }
///     }
///     fn keys(&self) -> Vec<&str> {
///         self.0.iter().map(|(name, _)| name.as_str()).collect()
///     }
/// }
///
/// let mut headers = Headers(Vec::new());
/// headers.set("accept", "text/html".to_string());
/// headers.set("accept", "text/plain".to_string());
/// assert_eq!(headers.get("accept"), Some("text/plain"));
/// assert_eq!(headers.get("Accept"), None);
/// ```
pub trait Carrier {
    /// The value of the header with exactly this name, upper and lower case included. If several
    /// headers have that spelling, the carrier must join their values with commas.
    fn get(&self, key: &str) -> Option<&str>;

    /// Sets a header. A carrier that is reused for several injections must replace the old value.
    fn set(&mut self, key: &str, value: String);

    /// The names of all headers, in their original case. Each spelling is listed once.
    fn keys(&self) -> Vec<&str>;
}

/// The values of all headers called `name`, in upper or lower case, in the carrier's order. If the
/// header is a list, they are joined with commas to form one list (RFC 9110, section 5.3).
pub(crate) fn values<'a>(carrier: &'a dyn Carrier, name: &str) -> Vec<&'a str> {
    let keys = carrier.keys().into_iter();
    let matching = keys.filter(|key| key.eq_ignore_ascii_case(name));
    matching.filter_map(|key| carrier.get(key)).collect()
}

/// Removes optional white space, which the grammars call OWS (RFC 9110, section 5.6.3).
pub(crate) fn trim_ows(text: &str) -> &str {
    text.trim_matches([' ', '\t'])
}
