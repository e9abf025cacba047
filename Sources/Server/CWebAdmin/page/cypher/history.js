// The statements that were run in this browser.

const storageName = "martlet.statements";
const lengthMaximum = 200;

/** @returns {string[]} the latest first */
export function readHistory() {
  try {
    return JSON.parse(localStorage.getItem(storageName)) ?? [];
  } catch {
    return [];
  }
}

/**
 * Such a statement is never kept in the browser.
 *
 * @param {string} text
 */
export const mayHoldPassword = text => /password/i.test(text);

/**
 * Remembers a statement, unless it may hold a password.
 *
 * @param {string} text
 */
export function remember(text) {
  if (mayHoldPassword(text)) return;
  const list = [text, ...readHistory().filter(other => other !== text)].slice(0, lengthMaximum);
  try {
    localStorage.setItem(storageName, JSON.stringify(list));
  } catch {
    // A browser that keeps nothing does without a history.
  }
}
