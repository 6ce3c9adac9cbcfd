//! Limits on the size of a submission, and on how much is scanned to find it.

/// The maximum size of one source file, in bytes.
pub const LARGEST_FILE: u64 = 1 << 20;
/// The maximum total size of the source files, in bytes.
pub const LARGEST_SUBMISSION: u64 = 4 << 20;
/// The maximum number of source files.
pub const MOST_FILES: usize = 500;

/// The maximum number of files that are scanned, not counting build output and other generated
/// folders.
pub(super) const MAX_ENTRIES: usize = 100_000;
/// The maximum depth to which a folder is scanned. It is enough for a workspace inside a class's
/// folder.
pub(super) const MAX_FOLDER_DEPTH: usize = 16;
/// The maximum number of bytes of Rust source in an archive, whether they are used or not.
pub(super) const MAX_ARCHIVE_SOURCE_BYTES: u64 = 64 << 20;
/// The maximum number of bytes of documents in an archive, and in one submission.
pub(super) const MAX_DOCUMENT_BYTES: u64 = 128 << 20;
/// The maximum unpacked size of a tar archive, in bytes. This stops decompression bombs.
pub(super) const MAX_UNPACKED_BYTES: u64 = 1 << 30;
/// The maximum size of an archive inside another archive, in bytes.
pub(super) const MAX_INNER_ARCHIVE_BYTES: u64 = 32 << 20;
/// The maximum number of archives that are opened inside one submission.
pub(super) const MAX_ARCHIVES: usize = 500;
/// The maximum nesting depth of archives.
pub(super) const MAX_ARCHIVE_DEPTH: usize = 3;

/// A limit on scanning that a submission has exceeded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Excess {
    /// The number of files.
    #[error("more than {MAX_ENTRIES} files")]
    Entries,
    /// The depth of folders.
    #[error("folders that are nested more than {} deep", MAX_FOLDER_DEPTH - 1)]
    FolderDepth,
    /// The size of all Rust files in an archive.
    #[error("an archive with more than {} MiB of Rust files", MAX_ARCHIVE_SOURCE_BYTES >> 20)]
    ArchiveSources,
    /// The unpacked size of a tar archive.
    #[error("an archive that unpacks to more than {} MiB", MAX_UNPACKED_BYTES >> 20)]
    Unpacked,
    /// The size of an archive inside another.
    #[error("an archive of more than {} MiB inside another archive", MAX_INNER_ARCHIVE_BYTES >> 20)]
    InnerArchive,
    /// The number of archives.
    #[error("more than {MAX_ARCHIVES} archives")]
    Archives,
    /// The depth of archives.
    #[error("archives that are nested more than {} deep", MAX_ARCHIVE_DEPTH + 1)]
    ArchiveDepth,
}
