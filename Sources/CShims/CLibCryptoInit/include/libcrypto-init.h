// This target has no API. Linking it is enough.
