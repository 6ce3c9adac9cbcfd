// Gives the front page the theme that the reader has chosen in the book. It runs before the page is drawn.
"use strict";
try {
  const theme = localStorage.getItem("mdbook-theme") ?? "";
  document.documentElement.classList.toggle("light", ["light", "rust"].includes(theme));
  document.documentElement.classList.toggle("dark", ["coal", "navy", "ayu"].includes(theme));
} catch {
  // The browser stores nothing for this site, so the page follows the system's theme.
}
