//! The report formats and the terminal style.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

/// The format of a report.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub enum Format {
    /// Text for reading in a terminal.
    #[default]
    Terminal,
    /// Complete data for other programs, as described by `spec/report.schema.json`.
    Json,
    /// Markdown for a pull request or a learning platform.
    Markdown,
    /// A self-contained web page.
    Html,
    /// `JUnit` XML for build servers.
    Junit,
    /// The `results.json` of an autograder on Gradescope.
    Gradescope,
    /// Annotations for a GitHub Actions run.
    Github,
}

impl Format {
    /// All formats, in the order in which they are listed to the user.
    pub const ALL: [Self; 7] = [
        Self::Terminal,
        Self::Json,
        Self::Markdown,
        Self::Html,
        Self::Junit,
        Self::Gradescope,
        Self::Github,
    ];

    /// Returns the format's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Terminal => "terminal",
            Self::Json => "json",
            Self::Markdown => "markdown",
            Self::Html => "html",
            Self::Junit => "junit",
            Self::Gradescope => "gradescope",
            Self::Github => "github",
        }
    }

    /// Infers the format from a file's extension, if the extension is known.
    pub fn of_file(path: &Path) -> Option<Self> {
        let ending = path.extension()?.to_str()?.to_ascii_lowercase();
        match ending.as_str() {
            "json" => Some(Self::Json),
            "md" => Some(Self::Markdown),
            "txt" => Some(Self::Terminal),
            "html" | "htm" => Some(Self::Html),
            "xml" => Some(Self::Junit),
            _ => None,
        }
    }
}

impl fmt::Display for Format {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}

/// The error for a format name that does not exist.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown report format `{asked}`; expected one of: {}", known())]
pub struct UnknownFormat {
    /// The name that was given.
    pub asked: String,
}

fn known() -> String {
    Format::ALL.map(Format::name).join(", ")
}

impl FromStr for Format {
    type Err = UnknownFormat;

    fn from_str(asked: &str) -> Result<Self, Self::Err> {
        Self::ALL
            .into_iter()
            .find(|format| format.name() == asked)
            .ok_or_else(|| UnknownFormat {
                asked: asked.to_owned(),
            })
    }
}

/// The appearance of a terminal report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Style {
    /// Whether to use colour. The caller must check for a terminal and for `NO_COLOR`. A report
    /// never relies on colour alone.
    pub colour: bool,
    /// The width of the terminal, in columns.
    pub width: usize,
}

impl Default for Style {
    /// Returns a style with 80 columns and no colour.
    fn default() -> Self {
        Self {
            colour: false,
            width: 80,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::Format;

    #[test]
    fn the_ending_of_a_file_asks_for_a_format() {
        let format = |path: &str| Format::of_file(Path::new(path));
        assert_eq!(format("a/ada.json"), Some(Format::Json));
        assert_eq!(format("ada.MD"), Some(Format::Markdown));
        assert_eq!(format("ada.txt"), Some(Format::Terminal));
        assert_eq!(format("ada.html"), Some(Format::Html));
        assert_eq!(format("ada.xml"), Some(Format::Junit));
        assert_eq!((format("ada"), format("ada.pdf")), (None, None));
    }

    #[test]
    fn every_format_is_found_by_the_name_it_shows() {
        for format in Format::ALL {
            assert_eq!(format.to_string().parse(), Ok(format));
        }
    }

    #[test]
    fn an_unknown_format_is_told_what_there_is() {
        let error = "pdf".parse::<Format>().unwrap_err().to_string();
        assert_eq!(
            error,
            "unknown report format `pdf`; expected one of: terminal, json, markdown, html, junit, \
             gradescope, github"
        );
    }
}
