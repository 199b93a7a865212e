// This target has no API. The linker uses its functions instead of those of glibc.
