/** For text that may be damaged, or from another program. @returns `undefined` when it is not JSON */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
