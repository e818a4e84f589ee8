/**
 * Catches what the user types between running a command and seeing its template. Those keys would otherwise be lost, or
 * end up in the file that was open before.
 */
import * as vscode from 'vscode';

/** @returns a function that stops catching, and returns the text */
export function catchEarlyTyping(placeholder: string): () => Promise<string> {
  const inputBox = vscode.window.createInputBox();
  inputBox.placeholder = placeholder;
  inputBox.busy = true;
  // The window reports the last keys before it reports that the box is closed.
  const closed = new Promise((resolve) => inputBox.onDidHide(resolve));
  inputBox.show();
  let typedText: Promise<string> | undefined;
  const stop = async (): Promise<string> => {
    inputBox.hide();
    await closed;
    const { value } = inputBox;
    inputBox.dispose();
    return value;
  };
  return () => (typedText ??= stop());
}
