/** The code of the error that the library throws for an unknown verdict. A plug-in's checker may let it through. */
export const NO_VERDICT = 'no-verdict';
