/** Makes a value when it is first needed. Patterns with Unicode's tables take long to make, and most commands need few. */
export function lazy<T>(make: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= make());
}
