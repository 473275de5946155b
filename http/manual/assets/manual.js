// The manual works without this. It shows the current page in the navigation, and follows the console's theme.
addEventListener("DOMContentLoaded", () => {
  const pages = document.querySelector(".pages");
  pages.scrollTop = (pages.querySelector("[aria-current]")?.offsetTop ?? 0) - (pages.clientHeight * 2) / 3;
});
document.documentElement.style.colorScheme = localStorage.getItem("assay.theme") ?? "";
