//! Parses the comments with which an author controls the starter code.

/// A comment in the reference solution that says what students get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Marker<'a> {
    /// `// given` keeps the next item unchanged.
    Given,
    /// `// solution` begins a region that is removed.
    Solution,
    /// `// end solution` ends that region.
    End,
    /// `// starter: code` is replaced with this code.
    Starter(&'a str),
}

impl<'a> Marker<'a> {
    /// Parses a line that contains only a marker. Spaces around the slashes do not matter.
    pub(crate) fn parse(line: &'a str) -> Option<Self> {
        match line.trim_start().strip_prefix("//")?.trim() {
            "given" => Some(Self::Given),
            "solution" => Some(Self::Solution),
            "end solution" => Some(Self::End),
            comment => {
                let code = comment.strip_prefix("starter:")?;
                Some(Self::Starter(code.strip_prefix(' ').unwrap_or(code)))
            }
        }
    }
}

/// Returns whether `line` contains only a marker, such as `// solution`.
pub fn is_marker(line: &str) -> bool {
    Marker::parse(line).is_some()
}
