const KEY = "assay.theme"; // the sign-in page reads it too

export const currentTheme = () => localStorage.getItem(KEY) ?? "";

/** Sets "light" or "dark", or follows the system if the theme is empty. */
export function applyTheme(theme = currentTheme()) {
  localStorage.setItem(KEY, theme);
  document.documentElement.style.colorScheme = theme;
}
