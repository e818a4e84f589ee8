/**
 * Parses JSON that may be corrupt or untrusted.
 * @returns `undefined` if the text isn't valid JSON
 */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
