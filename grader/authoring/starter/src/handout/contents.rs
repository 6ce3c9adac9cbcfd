//! The elements of a parsed handout. Line numbers are counted from 1.

/// A heading and the content below it, up to the next heading of any level.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Passage {
    /// The heading, or `None` for the content before the first one.
    pub heading: Option<Heading>,
    /// The plain text, including lists, tables and inline code, but not code blocks. Each
    /// paragraph, list item and table cell ends with a line break.
    pub prose: String,
    /// Code blocks.
    pub blocks: Vec<Block>,
    /// Tables.
    pub tables: Vec<Table>,
    /// Inline code.
    pub code: Vec<Span>,
    /// Inline text in bold type.
    pub bold: Vec<Span>,
    /// Links and images.
    pub links: Vec<Link>,
    /// The line numbers of ticked boxes in task lists.
    pub ticked: Vec<usize>,
}

/// A heading.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heading {
    /// 1 for `#`, 2 for `##`, and so on.
    pub level: u8,
    /// The heading's text, without markup.
    pub text: String,
    /// The heading's line number.
    pub line: usize,
}

/// A code block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Block {
    /// The words after the opening fence, such as `["rust", "ignore"]`.
    pub language: Vec<String>,
    /// The code between the fences.
    pub code: String,
    /// The line number of the opening fence.
    pub line: usize,
    /// The line number at which the code begins.
    pub code_line: usize,
}

/// A table.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Table {
    /// The cells of each row, beginning with the header.
    pub rows: Vec<Vec<String>>,
    /// The line number of each row.
    pub lines: Vec<usize>,
}

/// A piece of inline code or bold text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    /// The text, without markup.
    pub text: String,
    /// The line on which the span begins.
    pub line: usize,
}

/// A link or an image.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    /// The path or URL that the link points to.
    pub target: String,
    /// The line on which the link begins.
    pub line: usize,
}

impl Passage {
    /// Whether the passage has a heading that satisfies `holds`.
    pub fn has_heading(&self, holds: impl FnOnce(&Heading) -> bool) -> bool {
        self.heading.as_ref().is_some_and(holds)
    }

    /// Whether there is nothing under the heading.
    pub fn is_empty(&self) -> bool {
        self.prose.trim().is_empty() && self.blocks.is_empty() && self.tables.is_empty()
    }

    /// Returns the heading's line number, or 1 if the passage has no heading.
    pub fn line(&self) -> usize {
        self.heading.as_ref().map_or(1, |heading| heading.line)
    }
}

impl Block {
    /// Whether the block is marked as Rust, even if it is not meant to run.
    pub fn is_rust(&self) -> bool {
        self.language.first().is_some_and(|word| word == "rust")
    }
}
